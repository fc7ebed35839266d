# The server in a container: docs/guides/run.md#in-a-container

FROM node:26-bookworm-slim AS build
WORKDIR /opt/waystate
COPY . .
# npm ci also builds the package into dist.
RUN npm ci --no-audit --no-fund \
 && npm prune --omit=dev --ignore-scripts --no-audit --no-fund \
 && chmod -R a+rX package.json LICENSE node_modules dist \
 && chmod a+x dist/src/cli/main.js

FROM node:26-bookworm-slim
COPY --from=build /opt/waystate/package.json /opt/waystate/LICENSE /opt/waystate/
COPY --from=build /opt/waystate/node_modules /opt/waystate/node_modules
COPY --from=build /opt/waystate/dist /opt/waystate/dist
RUN ln -s /opt/waystate/dist/src/cli/main.js /usr/local/bin/waystate \
 && install -d -o 1000 -g 1000 -m 700 /var/lib/waystate

# The base image's user "node". Kubernetes accepts only a number as proof that it isn't root.
USER 1000:1000
WORKDIR /var/lib/waystate
VOLUME /var/lib/waystate
ENV WAYSTATE__DATA=/var/lib/waystate
ENV WAYSTATE__HEALTH__PORT=5290
EXPOSE 5222 5223 5269 5270 5443

HEALTHCHECK --interval=15s --timeout=5s --start-period=60s CMD ["node", "-e", " \
  const { WAYSTATE__HEALTH__HOST: host, WAYSTATE__HEALTH__PORT: port } = process.env; \
  http.get({ host: host || '127.0.0.1', port, path: '/ready' }, (answer) => { \
    process.exitCode = answer.statusCode === 200 ? 0 : 1; \
    answer.pipe(process.stdout); \
  })"]

# Without a shell in between, the server is process 1 and gets the signal itself.
STOPSIGNAL SIGTERM
ENTRYPOINT ["waystate"]
CMD ["serve"]
