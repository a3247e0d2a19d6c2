# Written by `aeron target add`, which keeps this file once you edit it. (ba55c941)
# The image of all processes. `up` builds it from the artifact, which has the production packages, and no keys or data.
FROM node:26-slim
WORKDIR /app
COPY node_modules node_modules
COPY package.json artifact.json ./
COPY build build
COPY deploy deploy
ENV PATH=/app/node_modules/.bin:$PATH
USER 1000:1000
