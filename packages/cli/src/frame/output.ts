import { oneOf, type Option } from './option.ts'

/** The `-o json` option of every command that prints data. */
export const outputOption: { readonly output: Option<'text' | 'json'> } = {
  output: oneOf(['text', 'json'], {
    short: 'o',
    value: 'FORMAT',
    about: 'output format',
    fallback: 'text',
    elsewhere: ['json', 'output-format'],
  }),
}
