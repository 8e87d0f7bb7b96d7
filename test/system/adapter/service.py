def adapt(KafkaService):
    """The suite starts a Kerberos server for every SASL mechanism; only GSSAPI asks it anything."""
    start = KafkaService.start_minikdc_if_necessary

    def start_for_kerberos(self, add_principals=""):
        if self.security_config.has_sasl_kerberos:
            start(self, add_principals)

    KafkaService.start_minikdc_if_necessary = start_for_kerberos
