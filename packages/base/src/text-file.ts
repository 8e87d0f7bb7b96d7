/**
 * Decodes a file that a person has written, without its byte order mark. PowerShell's `>` writes UTF-16, and Java reads
 * properties as ISO 8859-1, which is assumed for anything that is not valid UTF-8.
 */
export function decodeTextFile(bytes: Uint8Array): string {
  try {
    return new TextDecoder(detectEncoding(bytes), { fatal: true }).decode(bytes)
  } catch {
    return new TextDecoder('latin1').decode(bytes)
  }
}

function detectEncoding([first, second, third, fourth]: Uint8Array): string {
  // Two zero bytes in a row mean UTF-32, which `TextDecoder` lacks.
  if (third === 0 && (second === 0 || fourth === 0)) return 'utf-8'
  if ((first === 0xff && second === 0xfe) || (second === 0 && fourth === 0)) return 'utf-16le'
  return (first === 0xfe && second === 0xff) || (first === 0 && third === 0) ? 'utf-16be' : 'utf-8'
}
