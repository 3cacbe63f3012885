//! One mutually authenticated connection to one endpoint.
//!
//! The node's certificate must lead to the talosconfig's own authority and name what
//! was dialled. ALPN is h2, without which a node closes the connection. Errors are
//! codes.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_engine::ports::node::{NodeCode, NotUsable, TalosAccess};
use rustls::client::Resumption;
use rustls::crypto::ring;
use rustls::{CertificateError, ClientConfig, RootCertStore};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// The TLS side of an access; the same code that reads a talosconfig asks for it, so an
/// access that exists can dial.
pub fn tls_config(access: &TalosAccess) -> Result<Arc<ClientConfig>, NotUsable> {
    if let Some(config) = access.prepared::<Arc<ClientConfig>>() {
        return Ok(Arc::clone(config));
    }
    let mut roots = RootCertStore::empty();
    for authority in access.authorities() {
        let authority = CertificateDer::from(authority.as_slice());
        roots.add(authority.into_owned()).map_err(|_| NotUsable {
            member: "ca",
            rule: "is no usable authority",
        })?;
    }
    let chain = access
        .certificates()
        .iter()
        .map(|certificate| CertificateDer::from(certificate.clone()))
        .collect();
    let unusable = NotUsable {
        member: "key",
        rule: "is no usable key of the certificate",
    };
    let key = PrivateKeyDer::try_from(access.expose_key().to_vec()).map_err(|_| unusable)?;
    let mut config = ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .map_err(|_| unusable)?
        .with_root_certificates(roots)
        .with_client_auth_cert(chain, key)
        .map_err(|_| unusable)?;
    config.alpn_protocols = vec![b"h2".to_vec()];
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

/// `name` is a DNS name or an address. Each of a name's addresses has its share of `limit`, so that
/// one that is silent does not hide the others.
pub async fn dial(
    access: &TalosAccess,
    name: &str,
    port: u16,
    limit: Duration,
) -> Result<TlsStream<TcpStream>, NodeCode> {
    let config = tls_config(access).map_err(|_| NodeCode::TLS_FAILED)?;
    let connector = TlsConnector::from(config);
    let named = ServerName::try_from(name.to_owned()).map_err(|_| NodeCode::DIAL_FAILED)?;
    let found = lookup_host((name, port)).await;
    let addresses: Vec<_> = found.map_err(|_| NodeCode::DIAL_FAILED)?.collect();
    let count = u32::try_from(addresses.len()).unwrap_or(u32::MAX);
    let mut failed = NodeCode::DIAL_FAILED;
    for address in addresses {
        match timeout(limit / count, secured(&connector, named.clone(), address)).await {
            Ok(Ok(stream)) => return Ok(stream),
            Ok(Err(code)) => failed = code,
            Err(_) => failed = NodeCode::NO_ANSWER,
        }
    }
    Err(failed)
}

async fn secured(
    connector: &TlsConnector,
    name: ServerName<'static>,
    address: SocketAddr,
) -> Result<TlsStream<TcpStream>, NodeCode> {
    let tcp = TcpStream::connect(address)
        .await
        .map_err(|_| NodeCode::DIAL_FAILED)?;
    // A call is one small exchange: waiting to fill a segment only delays it.
    tcp.set_nodelay(true).map_err(|_| NodeCode::DIAL_FAILED)?;
    let stream = connector.connect(name, tcp).await;
    let stream = stream.map_err(|error| failed_handshake(&error))?;
    if stream.get_ref().1.alpn_protocol() == Some(b"h2") {
        Ok(stream)
    } else {
        Err(NodeCode::TLS_FAILED)
    }
}

/// Every Talos authority has the same name, so another one's certificate fails by its signature.
fn failed_handshake(error: &std::io::Error) -> NodeCode {
    match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(rustls::Error::InvalidCertificate(
            CertificateError::UnknownIssuer
            | CertificateError::BadSignature
            | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. },
        )) => NodeCode::NOT_OF_CLUSTER,
        _ => NodeCode::TLS_FAILED,
    }
}
