# What every image stands on. BASE is Debian, pulled from a registry or made by mmdebstrap.
ARG BASE
FROM ${BASE}

# No program gains privileges by being started; what an image needs it gets from its service.
RUN find / -xdev -type f -perm /6000 -exec chmod a-s '{}' +
# For NGINX and rsyncd.
COPY relay-logs /usr/local/bin/
