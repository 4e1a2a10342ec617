/* Makes external text safe to display, as the command line does. */

const COLOR_CODE = new RegExp(`${String.fromCharCode(27)}\\[[0-9;:]*m`, "g");
const ERASE_CODE = new RegExp(`${String.fromCharCode(27)}\\[[02]?K`, "g");
const INVISIBLE = /(?![\n\t])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/**
 * Removes color codes, and escapes characters that could hide text or reverse its direction.
 * @param {unknown} text
 * @returns {string}
 */
export function printable(text) {
  return String(text).replace(COLOR_CODE, "").replaceAll("\r\n", "\n").replace(INVISIBLE, escaped);
}

/**
 * What a terminal would show: after a carriage return, the text overwrites the start of its line.
 * @param {string} output
 * @returns {string}
 */
export function overwritten(output) {
  return output.split("\n").map((line) => line.split("\r").reduce(overwrite, "")).join("\n");
}

/**
 * @param {string} shown
 * @param {string} pass the text between two carriage returns
 */
function overwrite(shown, pass) {
  const erased = pass.replace(ERASE_CODE, "");
  const text = erased.replace(COLOR_CODE, "");
  return erased === pass ? text + [...shown].slice([...text].length).join("") : text;
}

/** @param {string} character */
function escaped(character) {
  const hex = (character.codePointAt(0) ?? 0).toString(16);
  return hex.length > 4 ? `\\u{${hex}}` : `\\u${hex.padStart(4, "0")}`;
}
