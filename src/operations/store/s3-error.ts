import { AeronError } from '../../agrona/internal.ts';

/** What a store, or the connection to it, has reported. */
export interface Failure {
  /** The HTTP status; 0 without a complete response. */
  readonly status: number;
  /** S3's error code, or that of Node.js. May be empty. */
  readonly reason: string;
  readonly detail: string;
}

type Rule = readonly [pattern: RegExp, code: AeronError['code'], advice: string];

/** The first rule that matches "<status> <reason>" applies. */
const RULES: readonly Rule[] = [
  [
    /^507|Quota\w*Exceeded|StorageFull|InsufficientStorage/,
    'STORE_FULL',
    'Free space in the store, or raise its quota',
  ],
  [
    /NoSuchKey/,
    'MISSING_OBJECT',
    "Recover it from the bucket's versions or a replica, and check that no lifecycle rule deletes backups",
  ],
  [
    /NoSuchBucket/,
    'STORE_REFUSED',
    'Create the bucket, or correct its name or AWS_ENDPOINT_URL, which must not include the bucket. For virtual-hosted requests, write it as https://{bucket}.host',
  ],
  [
    /^0 PROXY_REFUSED/,
    'STORE_REFUSED',
    'Check the user and password in HTTPS_PROXY, and that the proxy allows the store, or list the store in NO_PROXY',
  ],
  [/^0 PROXY_FAILED/, 'STORE_UNAVAILABLE', 'Check HTTPS_PROXY, or list the store in NO_PROXY'],
  [
    /InvalidAccessKeyId|^401/,
    'STORE_REFUSED',
    'Check AWS_ACCESS_KEY_ID, and set AWS_ENDPOINT_URL unless the store is Amazon S3',
  ],
  [/SignatureDoesNotMatch/, 'STORE_REFUSED', 'Check AWS_SECRET_ACCESS_KEY, and that no proxy changes the Host header'],
  [
    /ExpiredToken|InvalidToken|TokenRefreshRequired/,
    'STORE_REFUSED',
    'Renew AWS_SESSION_TOKEN, or use a role or keys that do not expire',
  ],
  [/RequestTimeTooSkewed/, 'STORE_REFUSED', "Correct this machine's clock"],
  [/InvalidObjectState/, 'STORE_REFUSED', 'Move the backup out of its archive storage class first'],
  [
    /^3|AuthorizationHeaderMalformed|IllegalLocationConstraint|InvalidRegion/,
    'STORE_REFUSED',
    "Set AWS_REGION and AWS_ENDPOINT_URL to the bucket's region and address",
  ],
  [
    /^403/,
    'STORE_REFUSED',
    'Allow s3:ListBucket and s3:GetObject for this access key or role. Backups also need s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload, s3:ListBucketMultipartUploads and s3:ListMultipartUploadParts. With SSE-KMS, add kms:Decrypt and kms:GenerateDataKey',
  ],
  [/^413/, 'STORE_REFUSED', 'Allow request bodies of 8 MiB in the store and its proxy'],
  [
    /^0 .*(CERT|UNABLE_TO_VERIFY)/,
    'STORE_REFUSED',
    "Check the store's certificate. Name a private authority's in NODE_EXTRA_CA_CERTS",
  ],
  [
    /^0 (EPROTO|ERR_SSL_WRONG_VERSION)/,
    'STORE_REFUSED',
    'If the store has no TLS, start AWS_ENDPOINT_URL with http://',
  ],
  [
    /^0 /,
    'STORE_UNAVAILABLE',
    'Check that the store is running and reachable, and that AWS_ENDPOINT_URL is its S3 address',
  ],
  [
    /^(200|408|429|5(?!01))|RequestTimeout|IncompleteBody|BadDigest|SHA256Mismatch|OperationAborted|ConditionalRequestConflict|NoSuchUpload/,
    'STORE_UNAVAILABLE',
    'Check that the store is healthy and has free space, then try again',
  ],
  [/^/, 'STORE_REFUSED', 'Check that AWS_ENDPOINT_URL is the address of an S3 API'],
];

export class S3Error extends AeronError {
  readonly status: number;
  readonly reason: string;
  isTemporary: boolean;

  /** @param action such as "read s3://bucket/name" */
  constructor(action: string, { status, reason, detail }: Failure) {
    const [, code, advice] = RULES.find(([pattern]) => pattern.test(`${status} ${reason}`))!;
    const what = status === 0 ? detail || reason : `HTTP ${status} ${reason}`.trim() + (detail && ` (${detail})`);
    super(code, `cannot ${action}: ${what}. ${advice}`);
    this.status = status;
    this.reason = reason;
    // Only a new upload helps when one is gone.
    this.isTemporary = code === 'STORE_UNAVAILABLE' && reason !== 'NoSuchUpload';
  }

  static has(error: unknown, statusOrReason: number | string): boolean {
    return error instanceof S3Error && [error.status, error.reason].includes(statusOrReason);
  }
}
