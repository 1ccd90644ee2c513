# One image for all Tekil processes. docker-compose.yml shows the command of each.
ARG NODE_IMAGE=node:26.15.1-trixie-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
# .dockerignore lists the files.
COPY . .
RUN npm run build

FROM ${NODE_IMAGE} AS dependencies
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund

FROM ${NODE_IMAGE}
# The Temporal SDK needs the system's certificates for TLS connections.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends ca-certificates \
  && rm -rf /var/lib/apt/lists/*
WORKDIR /app
ENV NODE_ENV=production \
    NODE_OPTIONS=--enable-source-maps
COPY --from=dependencies /app/node_modules ./node_modules
COPY --from=build /app/dist ./dist
COPY --from=build /app/src/quotes/gate/page ./src/quotes/gate/page
COPY --from=build /app/src/fix/engine ./src/fix/engine
COPY package.json ./
COPY docs/errors.md docs/openapi.json ./docs/
COPY migrations ./migrations
COPY deploy/postgres ./deploy/postgres
USER node
CMD ["node", "dist/src/services/order-api.js"]
