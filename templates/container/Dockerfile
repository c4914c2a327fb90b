# An image in which Faultline runs on macOS and Windows: a project's toolchain, with Node.js added.
# See docs/reference/promises.md.
ARG TOOLCHAIN=node:26

FROM node:26 AS node
# A node_modules that was installed on another system lacks this binary. Node.js finds /node_modules from every folder.
RUN npm install --prefix /koffi "@koromix/koffi-linux-$(node -p process.arch)@3.6.0"

FROM $TOOLCHAIN
ARG PACKAGES=
RUN [ -z "$PACKAGES" ] || { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $PACKAGES; }
COPY --from=node /usr/local/ /usr/local/
COPY --from=node /koffi/node_modules /node_modules
# One volume at /root/.cache then keeps Go's modules and builds, and Faultline's analysis of binaries.
ENV GOMODCACHE=/root/.cache/go-modules
ENTRYPOINT []
