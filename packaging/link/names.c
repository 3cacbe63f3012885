/* Has a static program look names up by the means that it carries: files and DNS. Any other
 * source in the host's nsswitch.conf is a library of the host's glibc, and loading that into
 * another version can crash. */

#include <nss.h>

__attribute__((constructor)) static void look_up_by_own_means(void) {
    __nss_configure_lookup("hosts", "files dns");
    __nss_configure_lookup("passwd", "files");
}
