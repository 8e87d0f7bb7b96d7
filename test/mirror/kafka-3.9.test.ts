import { testOldSource } from './support/old-source.ts'

testOldSource('3.9.1')
