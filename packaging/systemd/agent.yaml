# The agent of this host. Every key is in /usr/share/doc/bronzeward-agent/reference/agent.md.
# Keep this file readable by all; secrets are files in /etc/bronzeward/agent, which systemd hands over.

# These three as `bronzectl host add` printed them.
host: hst_...
name: lon-1
region: uk

data: /var/lib/bronzeward
# The age identity, the same on every host.
key: ${CREDENTIALS_DIRECTORY}/key
# Where the apps take their clients. With this one, only those of this machine.
address: 127.0.0.1

objects:
  control:
    endpoint: https://objects.example
    bucket: bronzeward
    credentials: ${CREDENTIALS_DIRECTORY}/control
  regions:
    uk:
      endpoint: https://uk.objects.example
      bucket: apps-uk
      credentials: ${CREDENTIALS_DIRECTORY}/region
    # Each other region that apps move to or come from. A further file of credentials needs a line
    # LoadCredential=ie:/etc/bronzeward/agent/ie, by `systemctl edit bronzeward-agent`.
    # ie:
    #   endpoint: https://ie.objects.example
    #   bucket: apps-ie
    #   credentials: ${CREDENTIALS_DIRECTORY}/ie

# metrics: 127.0.0.1:9465
