const NAME = 'NODE_EXTRA_CA_CERTS';
const KEPT = `KEPT_${NAME}`;

/** Each of several hundred test processes would parse these certificates at start-up, and only downloads need them. */
export function setExtraCertificatesAside(): void {
  if (process.env[NAME] !== undefined) {
    process.env[KEPT] = process.env[NAME];
    delete process.env[NAME];
  }
}

/** The variables to add for a process that downloads, which may be behind a private certificate authority. */
export function extraCertificates(): NodeJS.ProcessEnv {
  return { [NAME]: process.env[NAME] ?? process.env[KEPT] };
}
