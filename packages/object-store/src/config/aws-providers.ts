export type AwsProvider =
  | 'default'
  | 'environment'
  | 'webIdentity'
  | 'profile'
  | 'container'
  | 'instance'
  | 'containerOrInstance'

const V1 = 'com.amazonaws.auth'
const V2 = 'software.amazon.awssdk.auth.credentials'

/** The credential providers of the AWS SDK for Java, in its versions 1 and 2, which configs name by their class. */
export const AWS_PROVIDER_CLASSES: ReadonlyMap<string, AwsProvider> = new Map([
  [`${V1}.DefaultAWSCredentialsProviderChain`, 'default'],
  [`${V2}.DefaultCredentialsProvider`, 'default'],
  [`${V1}.EnvironmentVariableCredentialsProvider`, 'environment'],
  [`${V2}.EnvironmentVariableCredentialsProvider`, 'environment'],
  [`${V1}.WebIdentityTokenCredentialsProvider`, 'webIdentity'],
  [`${V2}.WebIdentityTokenFileCredentialsProvider`, 'webIdentity'],
  [`${V1}.profile.ProfileCredentialsProvider`, 'profile'],
  [`${V2}.ProfileCredentialsProvider`, 'profile'],
  [`${V1}.ContainerCredentialsProvider`, 'container'],
  [`${V2}.ContainerCredentialsProvider`, 'container'],
  [`${V1}.InstanceProfileCredentialsProvider`, 'instance'],
  [`${V2}.InstanceProfileCredentialsProvider`, 'instance'],
  [`${V1}.EC2ContainerCredentialsProviderWrapper`, 'containerOrInstance'],
])
