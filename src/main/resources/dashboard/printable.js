/* Makes external text safe to display, as the command line does. */

const COLOR_CODE = new RegExp(`${String.fromCharCode(27)}\\[[0-9;:]*m`, "g");
const INVISIBLE = /(?![\n\t])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/**
 * Removes color codes, and escapes characters that could hide text or reverse its direction.
 * @param {unknown} text
 * @returns {string}
 */
export function printable(text) {
  return String(text).replace(COLOR_CODE, "").replaceAll("\r\n", "\n").replace(INVISIBLE, escaped);
}

/** @param {string} character */
function escaped(character) {
  const hex = (character.codePointAt(0) ?? 0).toString(16);
  return hex.length > 4 ? `\\u{${hex}}` : `\\u${hex.padStart(4, "0")}`;
}
