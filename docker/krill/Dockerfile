# Krill and its client, laid out as in the official image: user 1012, /var/krill/data, tini.
# GnuTLS, libgcrypt, libcom-err and libunistring2 are for the library of an HSM. The image of
# Debian 12 had them, so no operator has put them beside that library.
ARG BASE
ARG APT
FROM ${APT} AS packages
COPY packages /packages
RUN collect $(cat /packages)

FROM ${BASE}
COPY --from=packages /collected/ /
COPY bin/ /usr/local/bin/
RUN groupadd --gid 1012 krill \
 && useradd --uid 1012 --gid 1012 --home-dir /var/krill --shell /usr/sbin/nologin krill \
 && install --directory --owner=krill --group=krill --mode=0755 \
      /var/krill /var/krill/data /var/krill/data/repo /run/krill \
 # A tmpfs over a directory takes this directory's mode, and root as its owner.
 && install --directory --mode=1777 /var/krill/data/repo/rsync \
 && rm -f /etc/passwd- /etc/group- /etc/shadow- /etc/gshadow- \
 # Fails here, and not in a cluster, if the machine that built them has newer libraries.
 && krill --version && krillc --version
# The supervisor learns from this what Krill can do.
ARG PATCHES
ENV KRILLMANAGER_KRILL_PATCHES=${PATCHES}
USER 1012:1012
# Not on the volume: a directory there has no path any more once a copy has come or gone, and
# nothing can be executed in the container then, its health check neither.
WORKDIR /
EXPOSE 3000/tcp
ENTRYPOINT ["/usr/bin/tini", "--"]
CMD ["krill", "--config", "/var/krill/data/krill.conf"]
