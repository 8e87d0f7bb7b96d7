import { defaultLevels, upgradeLevels } from '@samsa/config'
import { describe, expect, test } from 'vitest'
import { FeatureLevelError, MetadataVersionError } from '../../src/image/errors.ts'
import { checkFeatures, finalizedFeaturesOf, supportedFeatures } from '../../src/image/features.ts'
import {
  bumpsLeaderEpochOnIsrShrink,
  hasControllerRegistration,
  hasCordonedDirectories,
  hasDirectoryAssignment,
  hasMetadataTransactions,
  partitionRecordVersion,
  registerBrokerRecordVersion,
} from '../../src/image/metadata-version.ts'
import { emptyImage } from '../../src/image/empty-image.ts'

const features = (levels: Readonly<Record<string, number>>) => ({
  metadataVersion: levels['metadata.version'] ?? 0,
  levels: new Map(Object.entries(levels)),
})

describe('a directory', () => {
  test('with only supported feature levels is accepted', () => {
    for (const level of [7, 20, 30, 33]) {
      checkFeatures(features({ 'metadata.version': level, 'kraft.version': 1 }), false)
    }
    checkFeatures(
      features({
        'metadata.version': 30,
        'eligible.leader.replicas.version': 1,
        'group.version': 1,
        'streams.version': 1,
        'transaction.version': 2,
      }),
      false,
    )
    expect(supportedFeatures.map(({ name }) => name)).toEqual([
      'eligible.leader.replicas.version',
      'group.version',
      'kraft.version',
      'metadata.version',
      'share.version',
      'streams.version',
      'transaction.version',
    ])
  })

  test.each([
    ['streams.version', 2],
    ['never.heard.of.version', 1],
  ])('with %s at level %i is rejected with a message that names the feature', (name, level) => {
    const given = features({ 'metadata.version': 30, [name]: level })
    expect(() => checkFeatures(given, false)).toThrow(FeatureLevelError)
    expect(() => checkFeatures(given, false)).toThrow(
      `${name} finalized at level ${level}, which this release does not support`,
    )
    checkFeatures(given, true)
  })

  test.each([
    [
      { 'streams.version': 2, 'transaction.version': 2, 'share.version': 3, 'other.version': 0 },
      '--feature share.version=2 --feature streams.version=1',
    ],
    [
      { 'transaction.version': 3, 'future.version': 1 },
      '--feature future.version=0 --feature transaction.version=2',
    ],
  ])('with the levels %j is rejected with the one command that lowers them', (levels, command) => {
    const given = features({ 'metadata.version': 30, 'kraft.version': 1, ...levels })
    expect(() => checkFeatures(given, false)).toThrow(
      `"samsa cluster downgrade --bootstrap-server HOST:PORT ${command}"`,
    )
  })

  test('with an unsupported metadata.version is rejected regardless of settings', () => {
    for (const level of [6, 34, 1]) {
      for (const tolerates of [false, true]) {
        const given = features({ 'metadata.version': level })
        expect(() => checkFeatures(given, tolerates)).toThrow(MetadataVersionError)
      }
    }
  })
})

test("a new cluster gets Apache Kafka's default levels, and an upgrade leaves ELR alone", () => {
  expect([21, 22, 24, 26].map((level) => Object.fromEntries(defaultLevels(level)))).toEqual([
    {},
    { 'group.version': 1 },
    { 'group.version': 1, 'transaction.version': 2 },
    { 'group.version': 1, 'transaction.version': 2, 'eligible.leader.replicas.version': 1 },
  ])
  expect([...upgradeLevels(30)]).toEqual([
    ['group.version', 1],
    ['share.version', 1],
    ['streams.version', 1],
    ['transaction.version', 2],
  ])
  const shareLevels = [27, 28, 30, 31].map((level) => defaultLevels(level).get('share.version'))
  expect(shareLevels).toEqual([undefined, 1, 1, 2])
  const streamsLevels = [28, 29].map((level) => defaultLevels(level).get('streams.version'))
  expect(streamsLevels).toEqual([undefined, 1])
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

test('no feature counts as finalized before metadata.version is committed', () => {
  const early = { metadataVersion: 0, levels: new Map([['kraft.version', 1]]) }
  expect(finalizedFeaturesOf({ ...emptyImage, features: early })).toEqual({
    epoch: -1,
    levels: new Map(),
  })
})
