using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Walrus.Broker.Memory;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>The API routes that change state. Each route validates its input, authorizes the user and calls a service.</summary>
internal sealed class ApiMutations(BrokerServices services, IClusterView view, Authorizer authorizer, AuditLog audit, TimeProvider time)
{
    public const string PasswordNeedsTls =
        "Passwords are accepted only over TLS or from localhost: use HTTPS, and start the node with --certs-dir or --http-trusted-proxy";

    private readonly AdminRequestRouter _admin = new(services, authorizer);

    /// <summary>Executes a request. Returns null if no route matches.</summary>
    public async Task<ApiResponse?> HandleAsync(ApiCall call)
    {
        using AuditScope scope = audit.Begin(call.Session);
        return (await RouteAsync(call))?.WithWarnings(call.Warnings);
    }

    private async Task<ApiResponse?> RouteAsync(ApiCall call) => (call.Method, call.Path) switch
    {
        ("POST", ["topics"]) => ApiResponse.Of(await CreateTopicAsync(call)),
        ("PATCH", ["topics", var name]) => ApiResponse.Of(await ConfigureTopicAsync(call, ParseTopic(name))),
        ("DELETE", ["topics", var name]) => ApiResponse.Of(await DeleteTopicAsync(call, ParseTopic(name))),
        ("POST", ["topics", var name, "entries"]) => await ProduceAsync(call, ParseTopic(name)),
        ("POST", ["topics", var name, "groups", var group]) => ApiResponse.Of(await SeekAsync(call, ParseTopic(name), ParseGroup(group))),
        ("POST", ["topics", var name, "groups", var group, "letters"]) => await RetryEditedAsync(call, ParseTopic(name), ParseGroup(group)),
        ("DELETE", ["topics", var name, "groups", var group]) =>
            ApiResponse.Of(await DeleteGroupAsync(call, ParseTopic(name), ParseGroup(group))),
        ("POST", ["nodes", var node]) => ApiResponse.Of(await DrainAsync(call, node)),
        ("POST", ["admin", var command]) => await ExecuteAsync(call, command),
        ("PATCH", ["access"]) => ApiResponse.Of(await ChangeAccessAsync(call)),
        ("POST", ["users"]) => ApiResponse.Of(await SetPasswordAsync(call)),
        _ => null,
    };

    /// <summary>Authorizes and executes an administrative request.</summary>
    public async Task<ApiResponse> ExecuteAsync(ApiCall call, AdminRequest request, TopicName topic)
    {
        if (authorizer.Authorize(call.Session, request, topic) is { } denied)
        {
            return ApiResponse.Of(denied);
        }

        Result<MeasuredBytes> json = await _admin.ExecuteAsync(call.Session, request, topic);
        return json.Error is { } error ? ApiResponse.Of(error) : new ApiResponse(200, json.Value);
    }

    private async Task<ApiResponse?> ExecuteAsync(ApiCall call, string command)
    {
        RequestKind kind =
            AdminCommands.Kinds.FirstOrDefault(one => command.Equals(RequestKinds.WordOf(one), StringComparison.OrdinalIgnoreCase));
        if (kind == RequestKind.Invalid)
        {
            return null;
        }

        Request request = RequestParser.ParseAdmin(kind, new ReadOnlySequence<byte>(call.Body));
        if (request.Admin is not { } admin)
        {
            return ApiResponse.Error(400, request.Error!);
        }

        return await ExecuteAsync(call, admin, request.Topic);
    }

    private async ValueTask<BrokerError?> ChangeAccessAsync(ApiCall call)
    {
        if (authorizer.Authorize(call.Session, RequestKind.SetAccess) is { } denied)
        {
            return denied;
        }

        // Without a misspelt is_denied or host, the rest of a grant would allow more than was meant.
        AccessPatch patch = call.Read(ProtocolJson.Default.AccessPatch);
        if (call.Warnings is [var unknown, ..])
        {
            return BrokerError.Invalid(AccessErrors.InvalidAccess($"nothing was changed; {unknown}"));
        }

        return await ApplyAsync(call, patch);
    }

    private async ValueTask<BrokerError?> ApplyAsync(ApiCall call, AccessPatch patch)
    {
        AccessTable before = authorizer.Table;
        BrokerError? error = await services.Access.ApplyAsync(call.Session, patch);
        if (error is null)
        {
            call.Warnings.AddRange(services.Access.FindWarnings(before, patch));
        }

        return error;
    }

    /// <summary>Derives the credentials on the node, because browsers offer no cryptography to pages that are served without TLS.</summary>
    private async ValueTask<BrokerError?> SetPasswordAsync(ApiCall call)
    {
        PasswordDocument user = call.Read(ApiJson.Plain.PasswordDocument);
        if (authorizer.Authorize(call.Session, RequestKind.SetAccess) is { } denied)
        {
            return denied;
        }

        if (!call.Session.IsSecure)
        {
            return new BrokerError(BrokerErrorCode.Forbidden, PasswordNeedsTls);
        }

        if (user.Password.Length == 0)
        {
            return BrokerError.Invalid("the password must not be empty");
        }

        UserPatch patch = new(user.Name)
        {
            IsNew = user.IsNew,
            IsAdministrator = user.IsAdministrator,
            Credentials = AccessMapper.CredentialsOf(PasswordUsers.Create(user.Name, user.Password, isAdministrator: false)),
        };
        return await ApplyAsync(call, new AccessPatch { Users = [patch] });
    }

    private async ValueTask<BrokerError?> CreateTopicAsync(ApiCall call)
    {
        NewTopicDocument topic = call.Read(ApiJson.Plain.NewTopicDocument);
        TopicName name = ParseTopic(topic.Name);
        if (topic.Partitions is < 1 or > PartitionNumber.PartitionsMax)
        {
            return BrokerError.Invalid(ErrorTexts.InvalidPartitionCount);
        }

        if (authorizer.Authorize(call.Session, RequestKind.Register, name) is { } denied)
        {
            return denied;
        }

        if (await services.Log.Topics.EnsureAsync(name, topic.Partitions ?? 1) is { } error)
        {
            return error;
        }

        if (topic.Partitions is { } requested && view.State.FindTopic(name)?.Partitions.Length is { } count && count != requested)
        {
            call.Warnings.Add($"topic '{name}' exists and keeps its partition count of {count}: raise it with admin/create-partitions");
        }

        return null;
    }

    private async ValueTask<BrokerError?> ConfigureTopicAsync(ApiCall call, TopicName topic)
    {
        if (!Utf8.IsValid(call.Body.Span))
        {
            return BrokerError.Invalid(ErrorTexts.InvalidUtf8);
        }

        if (!SettingsPatchJson.TryRead(new ReadOnlySequence<byte>(call.Body), out SettingsPatch? patch, out string? problem))
        {
            return BrokerError.Invalid(ErrorTexts.InvalidSettings(problem));
        }

        if (authorizer.Authorize(call.Session, RequestKind.Configure, topic) is { } denied)
        {
            return denied;
        }

        if (authorizer.AuthorizeTarget(call.Session, patch, topic) is { } targetDenied)
        {
            return targetDenied;
        }

        return await services.Log.Topics.ConfigureAsync(topic, patch);
    }

    private async ValueTask<BrokerError?> DeleteTopicAsync(ApiCall call, TopicName topic)
    {
        if (authorizer.Authorize(call.Session, RequestKind.Delete, topic) is { } denied)
        {
            return denied;
        }

        BrokerError? error = await services.Log.Topics.DeleteAsync(topic);
        if (error is null && view.State.Queues.WithDeadLettersIn(topic).Any())
        {
            call.Warnings.Add(
                $"'{topic}' was a dead-letter topic: create it again, or change its groups' errors.deadletterqueue.topic.name");
        }

        return error;
    }

    private async ValueTask<BrokerError?> SeekAsync(ApiCall call, TopicName topic, CursorName group)
    {
        SeekDocument seek = call.Read(ApiJson.Plain.SeekDocument);
        (SeekPlace place, long offset) = seek.Place switch
        {
            "start" => (SeekPlace.Start, 0),
            "end" => (SeekPlace.End, 0),
            _ => (SeekPlace.Offset, ParseNumber(seek.Place) ?? throw new ApiException(400, GroupErrors.InvalidPlace)),
        };
        GroupRequest request = new() { Group = group, Place = place, Offset = offset, Partition = seek.Partition };
        if (seek.Partition < 0)
        {
            return BrokerError.Invalid("the partition must not be negative");
        }

        if (Authorize(call, RequestKind.Seek, topic, group) is { } denied)
        {
            return denied;
        }

        return await services.Groups.SeekAsync(topic, request);
    }

    private async ValueTask<BrokerError?> DeleteGroupAsync(ApiCall call, TopicName topic, CursorName group)
    {
        if (Authorize(call, RequestKind.Forget, topic, group) is { } denied)
        {
            return denied;
        }

        return await services.Groups.DeleteAsync(topic, group);
    }

    /// <summary>Unlike <c>admin/retry-dead-letters</c>, this route can encode the value with a schema.</summary>
    private async Task<ApiResponse> RetryEditedAsync(ApiCall call, TopicName topic, CursorName group)
    {
        EditedLetter letter = call.Read(ApiJson.Plain.EditedLetter);
        if (Bytes(letter.Value, letter.ValueBase64) is not { } value)
        {
            return ApiResponse.Error(400, "an edited letter needs a 'value' or a 'value_base64' field");
        }

        RetryDeadLettersRequest request = new(topic.Value, group.Value)
        {
            Filter = new DeadLetterFilter { Letters = [new DeadLetterId(letter.Partition, letter.Offset)] },
            Value = value,
        };
        if (authorizer.Authorize(call.Session, request, topic) is { } denied)
        {
            return ApiResponse.Of(denied);
        }

        EntryEncoder encoder = new(services.Schemas, new(authorizer, call.Session));
        Result<BatchRecord> encoded = await encoder.EncodeAsync(new BatchRecord(value), null, letter.ValueSchema);
        if (encoded.Error is { } invalid)
        {
            return ApiResponse.Of(invalid);
        }

        return await ExecuteAsync(call, request with { Value = encoded.Value.Value }, topic);
    }

    private async ValueTask<BrokerError?> DrainAsync(ApiCall call, string node)
    {
        bool isDraining = call.Read(ApiJson.Plain.DrainDocument).Draining;
        if (ParseNumber(node) is not (> 0 and var id))
        {
            return BrokerError.Invalid($"'{node}' is not a valid node ID");
        }

        if (authorizer.Authorize(call.Session, isDraining ? RequestKind.Drain : RequestKind.Undrain) is { } denied)
        {
            return denied;
        }

        return await services.Admin.SetDrainingAsync(new NodeId(id), isDraining);
    }

    private async Task<ApiResponse> ProduceAsync(ApiCall call, TopicName name)
    {
        NewEntry entry = call.Read(ApiJson.Plain.NewEntry);
        ReadOnlyMemory<byte>? value = Bytes(entry.Value, entry.ValueBase64);
        if (entry.Tombstone && value is not null)
        {
            return ApiResponse.Error(400, "a tombstone cannot have a value: omit the value or the 'tombstone' field");
        }

        if (value is null && !entry.Tombstone)
        {
            value = ReadOnlyMemory<byte>.Empty;
        }

        BatchRecord record = new(value)
        {
            Timestamp = EntryTimestamp.From(time.GetUtcNow()),
            Key = Bytes(entry.Key, entry.KeyBase64),
            Headers = entry.Headers?.Select(static header => KeyValuePair.Create(header.Name, Bytes(header.Value, header.ValueBase64)))
                .ToArray(),
        };
        if (authorizer.Authorize(call.Session, RequestKind.Append, name) is { } denied)
        {
            return ApiResponse.Of(denied);
        }

        EntryEncoder encoder = new(services.Schemas, new(authorizer, call.Session));
        Result<BatchRecord> encoded = await encoder.EncodeAsync(record, entry.KeySchema, entry.ValueSchema);
        if (encoded.Error is { } rejection)
        {
            return ApiResponse.Of(rejection);
        }

        await services.Log.Produce.WaitForCapacityAsync();
        if (services.Log.Produce.TryResolveInOrder(name) is { } known)
        {
            return await AppendAsync(known);
        }

        return await services.Log.Produce.ResolveInOrderAsync(name, AppendAsync);

        ValueTask<ApiResponse> AppendAsync(Result<TopicMetadata> topic)
        {
            if (topic.Error is { } error)
            {
                return new(ApiResponse.Of(error));
            }

            return AppendBatchAsync(topic.Value, entry.Partition ?? Request.AnyPartition, RecordBatchWriter.Write([encoded.Value]));
        }
    }

    private async ValueTask<ApiResponse> AppendBatchAsync(TopicMetadata topic, int partition, ReadOnlyMemory<byte> bytes)
    {
        Result<PreparedBatch> batch = services.Log.Produce.Prepare(topic, partition, bytes);
        if (batch.Error is { } error)
        {
            return ApiResponse.Of(error);
        }

        RoutedAppend result = await services.Log.Produce.AppendBatchAsync(batch.Value);
        return Encode(topic, result, new RecordPositionDocument(batch.Value.Partition.Number.Value, result.Offset.Value));
    }

    private BrokerError? Authorize(ApiCall call, RequestKind kind, TopicName topic, CursorName group) =>
        authorizer.Authorize(call.Session, kind, topic, group.Value);

    private static ApiResponse Encode(TopicMetadata topic, in RoutedAppend result, RecordPositionDocument position) =>
        result.Outcome == RoutingOutcome.Acknowledged
            ? ApiResponse.Of(position, ApiJson.Plain.RecordPositionDocument)
            : ApiResponse.Of(ProduceService.ErrorOf(topic.Name, result));

    private static TopicName ParseTopic(string name) =>
        TopicName.TryParse(name, out TopicName topic) && !topic.IsReserved && !name.Any(char.IsWhiteSpace)
            ? topic
            : throw new ApiException(400, ErrorTexts.InvalidTopicName(Encoding.UTF8.GetBytes(name)));

    private static CursorName ParseGroup(string name) =>
        GroupAdminService.TryParseName(name, out CursorName group)
            ? group
            : throw new ApiException(400, GroupErrors.InvalidGroupName(name));

    private static long? ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && number <= Offset.NumberMax
            ? number
            : null;

    private static ReadOnlyMemory<byte>? Bytes(string? text, string? base64)
    {
        if (text is not null)
        {
            return Encoding.UTF8.GetBytes(text);
        }

        if (base64 is null)
        {
            return null; // In a conditional expression, null would convert to an empty Memory<byte>.
        }

        byte[] bytes = new byte[base64.Length];
        return Convert.TryFromBase64String(base64, bytes, out int length)
            ? bytes.AsMemory(0, length)
            : throw new ApiException(400, "a key_base64 or value_base64 field is not valid base64");
    }
}
