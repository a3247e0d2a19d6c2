/*
 * Beyond 2^53, ECMAScript lets `parseInt` approximate in most radixes. V8 reads the digits in groups, and computes
 * `value * scale + group` for each. That is rounded twice on x64, and once on arm64, which has one instruction for it.
 * JavaScript always rounds twice, so this gives the results of x64 everywhere. Stored releases depend on every bit of them.
 */

/** No group has more digits than fit below this. */
const MAX_SCALE = Math.floor(0xffff_ffff / 36);
const ofEngine = Number.parseInt;

export function portableParseInt(given: string, givenRadix?: number): number {
  const text = `${given}`;
  const radix = givenRadix! | 0;
  const estimate = ofEngine(text, radix);
  const isExact = radix === 10 || (radix & (radix - 1)) === 0;
  if (isExact || !(Math.abs(estimate) > Number.MAX_SAFE_INTEGER)) {
    return estimate;
  }
  let [value, group, scale] = [0, 0, 1];
  for (const character of text.replace(/^\s*[+-]?0*/, '')) {
    const digit = ofEngine(character, radix);
    if (Number.isNaN(digit)) {
      break;
    }
    if (scale * radix > MAX_SCALE) {
      [value, group, scale] = [value * scale + group, 0, 1];
    }
    group = group * radix + digit;
    scale *= radix;
  }
  return Math.sign(estimate) * (value * scale + group);
}
