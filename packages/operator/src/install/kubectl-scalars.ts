import type { ScalarTag } from 'yaml'

function scalar(name: string, test: RegExp, resolve: (text: string) => unknown): ScalarTag {
  return { tag: `tag:yaml.org,2002:${name}`, default: true, test, resolve }
}

function integerOf(text: string): number {
  const digits = text.replaceAll(/^[-+]|_/g, '').replace(/^0(?=[0-7]+$)/, '0o')
  return text.startsWith('-') ? -Number(digits) : Number(digits)
}

/** YAML 1.1 scalars as kubectl parses them: `yes` is true and `0440` is octal, but dates and `12:30` stay strings. */
export const kubectlScalars: readonly ScalarTag[] = [
  scalar('null', /^(~|null|Null|NULL|)$/, () => null),
  scalar('bool', /^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/, () => true),
  scalar('bool', /^(n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/, () => false),
  scalar('int', /^[-+]?(\d[\d_]*|0x[\da-f][\da-f_]*|0o[0-7][0-7_]*|0b[01][01_]*)$/i, integerOf),
  scalar('float', /^[-+]?(\.\d+|\d[\d_]*(\.[\d_]*)?)(e[-+]?\d+)?$/i, (text) =>
    Number(text.replaceAll('_', '')),
  ),
]
