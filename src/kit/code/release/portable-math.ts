import acos from '@stdlib/math-base-special-acos';
import acosh from '@stdlib/math-base-special-acosh';
import asin from '@stdlib/math-base-special-asin';
import asinh from '@stdlib/math-base-special-asinh';
import atan from '@stdlib/math-base-special-atan';
import atan2 from '@stdlib/math-base-special-atan2';
import atanh from '@stdlib/math-base-special-atanh';
import cbrt from '@stdlib/math-base-special-cbrt';
import cos from '@stdlib/math-base-special-cos';
import cosh from '@stdlib/math-base-special-cosh';
import exp from '@stdlib/math-base-special-exp';
import expm1 from '@stdlib/math-base-special-expm1';
import hypot from '@stdlib/math-base-special-hypot';
import ln from '@stdlib/math-base-special-ln';
import log1p from '@stdlib/math-base-special-log1p';
import log2 from '@stdlib/math-base-special-log2';
import log10 from '@stdlib/math-base-special-log10';
import pow from '@stdlib/math-base-special-pow';
import sin from '@stdlib/math-base-special-sin';
import sinh from '@stdlib/math-base-special-sinh';
import tan from '@stdlib/math-base-special-tan';
import tanh from '@stdlib/math-base-special-tanh';

/*
 * The functions that ECMAScript leaves to each engine, computed with operations that IEEE 754 defines exactly. Stored releases
 * depend on every bit of these results: a change needs a new release format.
 */

type Unary = (x: number) => number;

/** Zeros, infinities and NaN have results that the standard lists, and from which the library sometimes departs. */
const isOrdinary = (x: number): boolean => x !== 0 && Number.isFinite(x);
/** Beyond this, `cosh` and `sinh` are equal, and the library's `cosh` overflows too early. */
const LARGE = 700;
const { atan2: engineAtan2, pow: enginePow } = Math;

/** At extreme arguments the library mishandles negative ones, so some functions here apply the sign themselves. */
const UNARY = {
  ...{ acos, acosh, asin, asinh, atan, atanh, cbrt, cos, expm1, log: ln, log10, log1p, log2, sin, tan, tanh },
  cosh: (x: number) => (Math.abs(x) > LARGE ? sinh(Math.abs(x)) : cosh(x)),
  sinh: (x: number) => Math.sign(x) * sinh(Math.abs(x)),
  exp: (x: number) => (x === 1 ? Math.E : exp(x)),
};

export const PORTABLE_MATH: Partial<Math> = {
  ...Object.fromEntries(
    Object.entries<Unary>(UNARY).map(([name, portable]): [string, Unary] => {
      const ofEngine = Math[name as keyof typeof UNARY];
      return [name, (given) => (isOrdinary(+given) ? portable(+given) : ofEngine(given))];
    }),
  ),
  atan2: (y, x) => (isOrdinary(+y) && isOrdinary(+x) ? Math.sign(y) * atan2(Math.abs(y), +x) : engineAtan2(y, x)),
  hypot(...given) {
    const sides = given.map((side) => Math.abs(side));
    return sides.includes(Infinity) ? Infinity : sides.reduce((sum, side) => hypot(sum, side), 0);
  },
  pow(base, exponent) {
    const [x, y] = [+base, +exponent];
    if (x === 10 && Number.isSafeInteger(y)) {
      return Number(`1e${y}`); // Scales for money equal their literals.
    }
    return isOrdinary(x) && isOrdinary(y) ? pow(y % 2 === 0 ? Math.abs(x) : x, y) : enginePow(x, y);
  },
};
