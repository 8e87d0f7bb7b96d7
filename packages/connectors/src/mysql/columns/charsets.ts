export type TextDecode = (bytes: Buffer, start: number, end: number) => string

/** MySQL's character sets, with their names in the Encoding Standard. */
const ENCODINGS = new Map(
  Object.entries({
    ucs2: 'utf-16be',
    utf16: 'utf-16be',
    utf16le: 'utf-16le',
    latin2: 'iso-8859-2',
    latin5: 'iso-8859-9',
    latin7: 'iso-8859-13',
    greek: 'iso-8859-7',
    hebrew: 'iso-8859-8',
    cp1250: 'windows-1250',
    cp1251: 'windows-1251',
    cp1256: 'windows-1256',
    cp1257: 'windows-1257',
    cp866: 'ibm866',
    koi8r: 'koi8-r',
    koi8u: 'koi8-u',
    macroman: 'macintosh',
    tis620: 'windows-874',
    sjis: 'shift_jis',
    cp932: 'shift_jis',
    ujis: 'euc-jp',
    eucjpms: 'euc-jp',
    euckr: 'euc-kr',
    gb2312: 'gbk',
    gbk: 'gbk',
    gb18030: 'gb18030',
    big5: 'big5',
  }),
)

/** MySQL's latin1 is Windows-1252, which differs from ISO 8859-1 in the bytes from 0x80 to 0x9f. */
const LATIN1_HIGH = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ'

export const decodeUtf8: TextDecode = (bytes, start, end) => bytes.toString('utf8', start, end)

const decodeLatin1: TextDecode = (bytes, start, end) =>
  bytes
    .toString('latin1', start, end)
    .replace(/[\x80-\x9f]/g, (char) => LATIN1_HIGH[char.charCodeAt(0) - 0x80]!)

const decodeUtf32: TextDecode = (bytes, start, end) => {
  let text = ''
  for (let at = start; at < end; at += 4) text += String.fromCodePoint(bytes.readUInt32BE(at))
  return text
}

/** Returns the decoder for a MySQL character set, or undefined if that is not supported. */
export function createTextDecode(charset: string): TextDecode | undefined {
  if (charset.startsWith('utf8') || charset === 'ascii') return decodeUtf8
  if (charset === 'latin1') return decodeLatin1
  if (charset === 'utf32') return decodeUtf32
  const encoding = ENCODINGS.get(charset)
  if (encoding === undefined) return undefined
  const decoder = new TextDecoder(encoding, { ignoreBOM: true })
  return (bytes, start, end) => decoder.decode(bytes.subarray(start, end))
}
