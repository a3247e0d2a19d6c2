import type { S3Client } from './s3-client.ts';
import { S3Error } from './s3-error.ts';
import { elementsOf, textOf } from './s3-xml.ts';

/** For a bucket with versioning: returns the rule that frees deleted objects, as advice, unless the bucket has one. */
export async function lifecycleAdvice(client: S3Client, prefix: string): Promise<string | undefined> {
  const rules = await client.callOnce({ method: 'GET', query: { lifecycle: '' } }).then(
    ({ xml }) => elementsOf(xml, 'Rule'),
    (error: unknown) => (S3Error.has(error, 404) ? [] : undefined),
  );
  if (rules?.some((rule) => expiresAllVersions(rule, prefix))) {
    return undefined;
  }
  const rule = JSON.stringify({
    Status: 'Enabled',
    Filter: { Prefix: prefix },
    NoncurrentVersionExpiration: { NoncurrentDays: 7 },
    Expiration: { ExpiredObjectDeleteMarker: true },
  });
  return rules === undefined
    ? `Its rules cannot be read, which needs s3:GetLifecycleConfiguration. Check that it has one like this: ${rule}`
    : `Add this to its rules: ${rule}`;
}

function expiresAllVersions(rule: string, prefix: string): boolean {
  return (
    textOf(rule, 'Status') === 'Enabled' &&
    prefix.startsWith(textOf(rule, 'Prefix')) &&
    !/<(Tag>|ObjectSize)/.test(rule) &&
    // An object has only one version, which a rule that keeps the newest ones never deletes.
    elementsOf(rule, 'NoncurrentVersionExpiration').some((each) => !Number(textOf(each, 'NewerNoncurrentVersions')))
  );
}
