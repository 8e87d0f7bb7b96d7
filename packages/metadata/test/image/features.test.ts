import { describe, expect, test } from 'vitest'
import { FeatureLevelError, MetadataVersionError } from '../../src/image/errors.ts'
import { checkFeatures, supportedFeatures } from '../../src/image/features.ts'
import {
  bumpsLeaderEpochOnIsrShrink,
  hasControllerRegistration,
  hasCordonedDirectories,
  hasDirectoryAssignment,
  hasMetadataTransactions,
  partitionRecordVersion,
  registerBrokerRecordVersion,
} from '../../src/image/metadata-version.ts'

const features = (levels: Readonly<Record<string, number>>) => ({
  metadataVersion: levels['metadata.version'] ?? 0,
  levels: new Map(Object.entries(levels)),
})

describe('a directory', () => {
  test('with only supported feature levels is accepted', () => {
    for (const level of [7, 20, 30]) {
      checkFeatures(features({ 'metadata.version': level, 'kraft.version': 1 }), false)
    }
    checkFeatures(
      features({ 'metadata.version': 30, 'eligible.leader.replicas.version': 1 }),
      false,
    )
    expect(supportedFeatures.map(({ name }) => name)).toEqual([
      'eligible.leader.replicas.version',
      'kraft.version',
      'metadata.version',
    ])
  })

  const unfinished = [
    'group.version',
    'transaction.version',
    'share.version',
    'streams.version',
    'never.heard.of.version',
  ]

  test.each(unfinished)(
    'with %s above 0 is rejected with a message that names the feature',
    (name) => {
      const given = features({ 'metadata.version': 30, [name]: 1 })
      expect(() => checkFeatures(given, false)).toThrow(FeatureLevelError)
      expect(() => checkFeatures(given, false)).toThrow(
        `The metadata has ${name} finalized at level 1, and this release supports level 0 only: ` +
          'run a release that supports this level, or set samsa.features.tolerate=true to keep the level ' +
          'without using it.',
      )
      checkFeatures(given, true)
    },
  )

  test('with an unsupported metadata.version is rejected regardless of settings', () => {
    for (const level of [6, 31, 1]) {
      for (const tolerates of [false, true]) {
        const given = features({ 'metadata.version': level })
        expect(() => checkFeatures(given, tolerates)).toThrow(MetadataVersionError)
      }
    }
  })
})

test('record versions follow metadata.version, as in Apache Kafka 4.3', () => {
  const byLevel = [7, 8, 16, 17, 22, 23, 29, 30].map((level) => [
    level,
    registerBrokerRecordVersion(level),
    partitionRecordVersion(level),
  ])
  expect(byLevel).toEqual([
    [7, 1, 0],
    [8, 2, 0],
    [16, 2, 0],
    [17, 3, 1],
    [22, 3, 1],
    [23, 3, 2],
    [29, 3, 2],
    [30, 4, 2],
  ])
  const firsts = [
    hasMetadataTransactions,
    hasControllerRegistration,
    hasDirectoryAssignment,
    hasCordonedDirectories,
  ].map((has) => [7, 12, 13, 14, 15, 16, 17, 29, 30].find((level) => has(level)))
  expect(firsts).toEqual([13, 15, 17, 30])
  expect([11, 12].map(bumpsLeaderEpochOnIsrShrink)).toEqual([true, false])
})
