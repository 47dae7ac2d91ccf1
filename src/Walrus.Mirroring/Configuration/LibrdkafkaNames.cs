using System.Collections.Frozen;

namespace Walrus.Mirroring.Configuration;

/// <summary>The properties that a file can set in librdkafka 2.16, divided by whether the Java clients of Kafka 4.4 have them.</summary>
internal static class LibrdkafkaNames
{
    public static FrozenSet<string> Shared { get; } = FrozenSet.Create(
        StringComparer.Ordinal,
        "acks", "allow.auto.create.topics", "auto.commit.interval.ms", "auto.offset.reset", "batch.size", "bootstrap.servers",
        "check.crcs", "client.dns.lookup", "client.id", "client.rack", "compression.type", "connections.max.idle.ms",
        "delivery.timeout.ms", "enable.auto.commit", "enable.idempotence", "enable.metrics.push", "fetch.max.bytes", "fetch.min.bytes",
        "group.id", "group.instance.id", "group.protocol", "group.remote.assignor", "heartbeat.interval.ms", "isolation.level",
        "linger.ms", "max.in.flight.requests.per.connection", "max.partition.fetch.bytes", "max.poll.interval.ms", "max.poll.records",
        "metadata.max.age.ms", "metadata.recovery.rebootstrap.trigger.ms", "metadata.recovery.strategy", "partition.assignment.strategy",
        "reconnect.backoff.max.ms", "reconnect.backoff.ms", "request.timeout.ms", "retries", "retry.backoff.max.ms", "retry.backoff.ms",
        "sasl.kerberos.kinit.cmd", "sasl.kerberos.min.time.before.relogin", "sasl.kerberos.service.name", "sasl.mechanism",
        "sasl.oauthbearer.assertion.algorithm", "sasl.oauthbearer.assertion.claim.aud", "sasl.oauthbearer.assertion.claim.exp.seconds",
        "sasl.oauthbearer.assertion.claim.iss", "sasl.oauthbearer.assertion.claim.jti.include",
        "sasl.oauthbearer.assertion.claim.nbf.seconds", "sasl.oauthbearer.assertion.claim.sub", "sasl.oauthbearer.assertion.file",
        "sasl.oauthbearer.assertion.private.key.file", "sasl.oauthbearer.assertion.private.key.passphrase",
        "sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.scope",
        "sasl.oauthbearer.sub.claim.name", "sasl.oauthbearer.token.endpoint.url", "security.protocol", "session.timeout.ms",
        "share.acknowledgement.mode", "socket.connection.setup.timeout.ms", "ssl.cipher.suites", "ssl.endpoint.identification.algorithm",
        "ssl.key.password", "ssl.keystore.location", "ssl.keystore.password", "transaction.timeout.ms", "transactional.id");

    public static FrozenSet<string> Own { get; } = FrozenSet.Create(
        StringComparer.Ordinal,
        "api.version.fallback.ms", "api.version.request", "api.version.request.timeout.ms", "auto.commit.enable", "batch.num.messages",
        "broker.address.family", "broker.address.ttl", "broker.version.fallback", "builtin.features", "compression.codec",
        "compression.level", "consume.callback.max.messages", "coordinator.query.interval.ms", "debug", "delivery.report.only.error",
        "enable.auto.offset.store", "enable.gapless.guarantee", "enable.partition.eof", "enable.random.seed",
        "enable.sasl.oauthbearer.unsecure.jwt", "enable.ssl.certificate.verification", "enabled_events", "fetch.error.backoff.ms",
        "fetch.message.max.bytes", "fetch.queue.backoff.ms", "fetch.wait.max.ms", "group.protocol.type", "https.ca.location",
        "https.ca.pem", "internal.termination.signal", "log.connection.close", "log.queue", "log.thread.name", "log_level",
        "max.in.flight", "message.copy.max.bytes", "message.max.bytes", "message.send.max.retries", "message.timeout.ms",
        "metadata.broker.list", "offset.store.method", "offset.store.path", "offset.store.sync.interval.ms", "partitioner",
        "plugin.library.paths", "produce.offset.report", "queue.buffering.backpressure.threshold", "queue.buffering.max.kbytes",
        "queue.buffering.max.messages", "queue.buffering.max.ms", "queued.max.messages.kbytes", "queued.min.messages", "queuing.strategy",
        "receive.message.max.bytes", "reconnect.backoff.jitter.ms", "request.required.acks", "sasl.kerberos.keytab",
        "sasl.kerberos.principal", "sasl.mechanisms", "sasl.oauthbearer.assertion.jwt.template.file",
        "sasl.oauthbearer.assertion.private.key.pem", "sasl.oauthbearer.client.id", "sasl.oauthbearer.client.secret",
        "sasl.oauthbearer.config", "sasl.oauthbearer.extensions", "sasl.oauthbearer.grant.type",
        "sasl.oauthbearer.metadata.authentication.type", "sasl.oauthbearer.method", "sasl.password", "sasl.username",
        "socket.blocking.max.ms", "socket.keepalive.enable", "socket.max.fails", "socket.nagle.disable", "socket.receive.buffer.bytes",
        "socket.send.buffer.bytes", "socket.timeout.ms", "ssl.ca.certificate.stores", "ssl.ca.location", "ssl.ca.pem",
        "ssl.certificate.location", "ssl.certificate.pem", "ssl.crl.location", "ssl.curves.list", "ssl.engine.id", "ssl.engine.location",
        "ssl.key.location", "ssl.key.pem", "ssl.providers", "ssl.sigalgs.list", "statistics.interval.ms", "sticky.partitioning.linger.ms",
        "topic.auto.offset.reset", "topic.blacklist", "topic.metadata.propagation.max.ms", "topic.metadata.refresh.fast.cnt",
        "topic.metadata.refresh.fast.interval.ms", "topic.metadata.refresh.interval.ms", "topic.metadata.refresh.sparse");
}
