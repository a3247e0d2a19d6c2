import { AeronError, printable } from '../../agrona/internal.ts';
import type { ProxySettings } from './proxy.ts';

/** In an endpoint, it asks for virtual-hosted requests. */
const BUCKET = '{bucket}';
export const REGION = /^[\w-]{1,64}$/;
/** S3 allows 1,024 bytes in a key. The other half is for names. */
const MAX_PREFIX_LENGTH = 512;

interface StoreLocation {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
}

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string | undefined;
}

export interface S3Settings extends StoreLocation {
  /** undefined for Amazon S3. */
  readonly endpoint: string | undefined;
  readonly region: string;
  /** undefined for those of a role or a profile. */
  readonly credentials: Credentials | undefined;
  readonly proxy: ProxySettings | undefined;
}

/** True for any scheme, so that a mistyped or unsupported URL does not become a local folder of plain text. */
export function isStoreUrl(text: string): boolean {
  return /^\s*(s3:|[a-z][a-z\d+]+:\/\/)/i.test(text);
}

/**
 * Takes the prefix literally, as the AWS CLI does: `%`, `?` and `#` have no special meaning.
 * @throws AeronError CONFIGURATION
 */
export function parseStoreUrl(url: string): StoreLocation {
  const [, bucket, path = ''] = /^s3:\/\/([a-z\d][\w.-]{2,254})(?:\/(.*?)\/*)?$/is.exec(url) ?? [];
  if (bucket === undefined) {
    const shown = printable(url.replace(/\/.*@/s, '//***@').replace(/\?.*/s, ''));
    throw misconfigured(
      `'${shown}' must have the form s3://bucket/prefix, with 3 or more letters, digits, dots or hyphens in the bucket's name. The server's address belongs in AWS_ENDPOINT_URL, and its keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`,
    );
  }
  if (path !== '' && (!isPlainPath(path) || Buffer.byteLength(path) > MAX_PREFIX_LENGTH)) {
    throw misconfigured(
      `the prefix '${printable(path)}' must have at most ${MAX_PREFIX_LENGTH} bytes, no control characters or backslashes, and no part that is empty, '.' or '..'`,
    );
  }
  return { bucket, prefix: path && `${path}/` };
}

/** URL parsers and stores rewrite other paths, and so would address another object. */
export function isPlainPath(path: string): boolean {
  return path.split('/').every((part) => !/^\.{0,2}$|[\\\p{Cc}\p{Cs}]/u.test(part));
}

/** @throws AeronError CONFIGURATION */
export function readSettings(url: string, env: NodeJS.ProcessEnv): S3Settings {
  const read = (name: string): string | undefined => {
    // Compose passes unset variables as empty ones, and secrets made from files end with a line break.
    const value = env[name]?.trim() || undefined;
    if (value !== undefined && /[^ -~]/.test(value)) {
      throw misconfigured(`${name} contains a line break or a character outside ASCII. Copy its value again`);
    }
    return value;
  };
  const required = (name: string): string => {
    const value = read(name);
    if (value === undefined) {
      throw misconfigured(
        `${name} is not set. For ${url}, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_ENDPOINT_URL unless it is Amazon S3. To use a role or a profile, set neither key`,
      );
    }
    return value;
  };
  const location = parseStoreUrl(url);
  const region = read('AWS_REGION') ?? read('AWS_DEFAULT_REGION') ?? 'us-east-1';
  if (!REGION.test(region)) {
    throw misconfigured(`'${printable(region)}' is not a region. Set AWS_REGION to a name such as eu-west-1`);
  }
  const variable = read('AWS_ENDPOINT_URL_S3') === undefined ? 'AWS_ENDPOINT_URL' : 'AWS_ENDPOINT_URL_S3';
  const endpoint = read(variable)?.replace(/\/+$/, '');
  const address = endpoint?.replace(BUCKET, location.bucket);
  if (address !== undefined && !(/^https?:\/\/[^@?#{}]+$/i.test(address) && URL.canParse(address))) {
    throw misconfigured(
      `${variable} must have the form https://host, http://host:port or https://${BUCKET}.host, without a password or query`,
    );
  }
  // The AWS providers read only the variables of the process.
  const usesRole = env === process.env && (read('AWS_ACCESS_KEY_ID') ?? read('AWS_SECRET_ACCESS_KEY')) === undefined;
  const credentials = usesRole
    ? undefined
    : {
        accessKeyId: required('AWS_ACCESS_KEY_ID'),
        secretAccessKey: required('AWS_SECRET_ACCESS_KEY'),
        sessionToken: read('AWS_SESSION_TOKEN'),
      };
  const proxy = {
    address: (env['https_proxy'] || env['HTTPS_PROXY'] || '').trim(),
    exceptions: env['no_proxy'] || env['NO_PROXY'] || '',
  };
  return { ...location, endpoint, region, credentials, proxy: proxy.address === '' ? undefined : proxy };
}

/** The HTTP address of the bucket, without a final slash. */
export function bucketUrlOf({ bucket, endpoint, region }: S3Settings): string {
  if (endpoint !== undefined) {
    return endpoint.includes(BUCKET) ? endpoint.replace(BUCKET, bucket) : `${endpoint}/${bucket}`;
  }
  const host = `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
  // Amazon's wildcard certificate does not cover names with dots.
  return /^[a-z\d-]{3,63}$/.test(bucket) ? `https://${bucket}.${host}` : `https://${host}/${bucket}`;
}

function misconfigured(message: string): AeronError {
  return new AeronError('CONFIGURATION', message);
}
