import { expect } from 'vitest'
import { createTopics, readRecords } from '../record-steps.ts'
import type { ToolCases } from '../tool-cases.ts'

const sync = '--topic lines --sync --timeout 0'
const withHeaders = `${sync} --reader-property parse.headers=true`

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  files: {
    'reader.properties': 'parse.key=true\nkey.separator=;\n',
    'producer.properties': 'acks=1\n',
  },
  steps: [
    (context) => createTopics(context, { lines: 1, unsynced: 1 }),
    (context) => createTopics(context, { small: 1 }, { 'max.message.bytes': '100' }),
    { args: sync, stdin: 'one\r\n\ntwo\rgrüße\tlast' },
    { args: `${sync} --property parse.key=true --property key.separator=::`, stdin: 'k::v::w\n' },
    { args: `${sync} --reader-config {folder}/reader.properties`, stdin: ';empty key\n' },
    {
      args: `${withHeaders} --reader-property parse.key=true --reader-property null.marker=NIL`,
      stdin: 'a:1,b:NIL,\tNIL\tv\nNIL\tk\tNIL\n',
    },
    {
      args: `${withHeaders} --reader-property ignore.error=true --reader-property headers.separator=(;|&)`,
      stdin: 'a&b:2;c:\tv\nbare\n',
    },
    {
      args: `${sync} --reader-property parse.key=true`,
      stdin: 'k\tbefore\nno key\nk\tafter\n',
      stderr: "No key separator found on line number 2: 'no key'",
    },
    { args: withHeaders, stdin: 'v\n', stderr: 'No headers delimiter found on line number 1' },
    { args: withHeaders, stdin: 'a\tv\n', stderr: "No header key separator found in pair 'a'" },
    {
      args: `${sync} --compression-codec --producer-property acks=1 --producer.config {folder}/producer.properties --max-partition-memory-bytes 100`,
      stdin: 'old flags\n',
    },
    {
      args: `${sync} --compression-codec lz4 --batch-size 200 --request-required-acks all --request-timeout-ms 20000 --retry-backoff-ms 5 --metadata-expiry-ms 60000 --max-block-ms 30000 --max-memory-bytes 100000 --message-send-max-retries 5 --socket-buffer-size 65536`,
      stdin: 'tuned\n',
    },
    { args: '--topic unsynced --timeout 0', stdin: 'a\nb\n' },
    async (context) => {
      expect(await readRecords(context, 'unsynced', 2)).toEqual(['<null>|a|', '<null>|b|'])
      expect(await readRecords(context, 'lines', 13)).toEqual([
        '<null>|one|',
        '<null>||',
        '<null>|two|',
        '<null>|grüße\tlast|',
        'k|v::w|',
        '|empty key|',
        '<null>|v|a=1 b=<null>',
        'k|<null>|',
        '<null>|v|a=<null> b=2 c=',
        '<null>|bare|',
        'k|before|',
        '<null>|old flags|',
        '<null>|tuned|',
      ])
    },
    {
      args: '--topic small --sync --timeout 0',
      stdin: `${'x'.repeat(200)}\n`,
      stderr: 'RecordTooLargeException',
    },
    {
      args: '--topic bad!name',
      stdin: 'abc\n',
      stderr: 'Error when sending message to topic bad!name with key: null, value: 3 bytes',
    },
    { args: '--sync', stderr: 'Missing required argument "[topic]"' },
    { args: '--topic lines', isBare: true, stderr: 'Error while validating the bootstrap address' },
    {
      args: '--topic lines --bootstrap-server localhost',
      isBare: true,
      stderr: 'Please provide valid host:port',
    },
    { args: '--topic lines --broker-list x', stderr: 'broker-list is not a recognized option' },
    { args: `${withHeaders} --property a=b`, stderr: 'cannot be specified together' },
    { args: `${sync} --compression-codec zip`, stderr: 'compression.type' },
    {
      args: `${sync} --reader-property null.marker=,`,
      stderr: 'null.marker and headers.separator may not be equal',
    },
    { args: `${sync} --line-reader com.example.Reader`, stderr: 'com.example.Reader' },
  ],
}
