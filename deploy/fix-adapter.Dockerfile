# The image of Tekil with Java and the FIX engine, for fix-adapter and for quotes over FIX.
#
#   docker build --tag tekil .
#   docker build --tag tekil-fix --file deploy/fix-adapter.Dockerfile .
ARG TEKIL_IMAGE=tekil

FROM ${TEKIL_IMAGE} AS engine
USER root
RUN apt-get update && apt-get install --yes --no-install-recommends openjdk-25-jre-headless maven
RUN TEKIL_HOME=/engine node dist/src/cli/main.js fix install

FROM ${TEKIL_IMAGE}
USER root
RUN apt-get update \
  && apt-get install --yes --no-install-recommends openjdk-25-jre-headless \
  && rm -rf /var/lib/apt/lists/*
COPY --from=engine /engine/fix-engine-* ./fix-engine
ENV FIX_ENGINE_FOLDER=/app/fix-engine
USER node
CMD ["node", "dist/src/services/fix-adapter.js"]
