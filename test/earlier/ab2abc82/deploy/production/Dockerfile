# Written by `aeron target add`, which keeps this file once you edit it. (f06ddb38)
# The image of all processes. Build it in the project's folder, after `npm run build`. It contains no keys and no data.
FROM node:24-slim
WORKDIR /app
COPY package.json package-lock.json *.tgz ./
RUN npm ci --omit=dev
COPY build build
COPY deploy deploy
RUN chmod -R a+rX package.json build deploy
ENV PATH=/app/node_modules/.bin:$PATH
USER 1000:1000
