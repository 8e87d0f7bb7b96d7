import { startBilling } from './billing.js'

const billing = await startBilling(process.env.KAFKA_BOOTSTRAP_SERVERS.split(','))
process.once('SIGTERM', () => void billing.stop())
