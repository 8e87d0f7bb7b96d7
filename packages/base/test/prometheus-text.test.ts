import { expect, test } from 'vitest'
import { labelText } from '../src/prometheus-text.ts'

test('a label value has no control characters, and only the escapes that Prometheus knows', () => {
  expect(labelText(['group'], ['a"\n\u001b\r\u009bü'])).toBe(
    String.raw`{group="a\"\n\\u001b\\u000d\\u009bü"}`,
  )
})
