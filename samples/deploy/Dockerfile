# The image of a project that `aeron new` has written. Its argument is the number of the member.
FROM node:24-slim AS build
WORKDIR /app
COPY package.json package-lock.json *.tgz ./
RUN npm ci
COPY tsconfig.json ./
COPY src src
RUN npm run build && npm prune --omit=dev

FROM node:24-slim
COPY --from=build /app /app
ENV PATH=/app/node_modules/.bin:$PATH
RUN mkdir -p /ledger/data && chown 1000:1000 /ledger/data
WORKDIR /ledger
USER 1000:1000
# Without npm or a shell in between, so that SIGTERM reaches the member.
ENTRYPOINT ["node", "/app/build/server.js"]
