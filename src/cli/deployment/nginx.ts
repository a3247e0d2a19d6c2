import { GATEWAY_PORT } from './plan.ts';

/** Returns the server blocks that pass an origin to the gateway on the same machine. */
export function nginxFile(origin: string): string {
  const { protocol, hostname, port } = new URL(origin);
  const listen =
    protocol === 'https:'
      ? `${listenOn(`${port || 443} ssl`)}
  ssl_certificate /etc/letsencrypt/live/${hostname}/fullchain.pem;
  ssl_certificate_key /etc/letsencrypt/live/${hostname}/privkey.pem;`
      : listenOn(port || '80');
  return `# A WebSocket takes two connections of a worker process. With "worker_connections 768", as on Debian and Ubuntu,
# each worker holds about 380 WebSockets, and then refuses requests too. Workers do not share the load evenly.
# For the gateway's limit of 20,000, set these in /etc/nginx/nginx.conf:
#   worker_rlimit_nofile 45000;
#   events { worker_connections 44000; }
# If the kernel has no IPv6, remove the lines with [::].
server {
  server_name ${hostname};
  ${listen}

  location / {
    proxy_pass http://127.0.0.1:${GATEWAY_PORT};
    proxy_set_header Host $http_host;
    # For WebSockets.
    proxy_http_version 1.1;
    proxy_set_header Upgrade $http_upgrade;
    proxy_set_header Connection $http_connection;
    proxy_read_timeout 1h;
  }
}
${protocol === 'https:' && port === '' ? redirectToHttps(hostname) : ''}`;
}

function listenOn(port: string): string {
  return `listen ${port};
  listen [::]:${port};`;
}

function redirectToHttps(hostname: string): string {
  return `
server {
  server_name ${hostname};
  ${listenOn('80')}

  # For certificate renewal with: certbot certonly --webroot -w /var/www/html
  location /.well-known/acme-challenge/ {
    root /var/www/html;
  }

  location / {
    return 308 https://${hostname}$request_uri;
  }
}
`;
}
