import { expect, test } from 'vitest'
import { hasSecretName, needsMask } from '../src/config-secrets.ts'

const jaas = (options: string): string => `org.example.LoginModule required ${options};`

test.for([
  ['sasl.jaas.config', jaas('username="app" password="${file:/s:pw}"'), false],
  ['sasl.jaas.config', jaas('username="app" password="hunter2"'), true],
  ['sasl.jaas.config', jaas('password="${file:/s:pw}" pin=1234'), true],
  ['sasl.jaas.config', jaas('password="${file:/s:pw}hunter2"'), true],
  ['sasl.jaas.config', `${jaas('password="${env:A}"')} ${jaas('pin="1234"')}`, true],
  ['sasl.jaas.config', jaas('username= password=hunter2'), true],
  ['sasl.jaas.config', jaas('username="https://app:hunter2@idp" password="${env:A}"'), true],
  ['connection.url', 'jdbc:postgresql://db/shop?user=app&password=${file:/s:pw}', false],
  ['connection.url', 'jdbc:postgresql://db/shop?password=${file:/s:pw}&token=hunter2', true],
  ['basic.auth.user.info', 'app:${env:PASSWORD}', false],
  ['basic.auth.user.info', '${env:USER}:${env:PASSWORD}', false],
  ['basic.auth.user.info', '${env:USER}:hunter2', true],
  ['connection.password', 'hunter2${env:PASSWORD}', true],
  [
    'keyfile',
    '{"private_key":"-----BEGIN PRIVATE KEY-----\\nMIIE\\n-----END PRIVATE KEY-----"}',
    true,
  ],
] as const)('whether %s=%s is masked: %s', ([key, value, isMasked]) => {
  expect(needsMask(key, value, hasSecretName(key))).toBe(isMasked)
})
