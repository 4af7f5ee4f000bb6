using System.ComponentModel;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>Operations that take effect together or not at all.</summary>
internal sealed record Transaction
{
    [Description("Keys that must not have changed.")]
    public IReadOnlyList<KeyCondition>? Expect { get; init; }

    [Description("Locks that must still be held.")]
    public IReadOnlyList<LockCondition>? Locks { get; init; }

    [Description("The receipts of the messages to ack.")]
    public IReadOnlyList<string>? Ack { get; init; }

    public IReadOnlyList<AddressedMessage>? Publish { get; init; }

    public IReadOnlyList<KeyWrite>? Put { get; init; }

    [Description("The keys to delete.")]
    public IReadOnlyList<string>? Delete { get; init; }
}

internal sealed record KeyCondition
{
    public required string Key { get; init; }

    [Description("The revision of its last change; 0 if it must not exist.")]
    public required ulong Revision { get; init; }
}

internal sealed record LockCondition
{
    public required string Name { get; init; }

    public required string Id { get; init; }
}

internal sealed record AddressedMessage : NewMessage
{
    public required string Queue { get; init; }
}

internal sealed record KeyWrite : Content
{
    public required string Key { get; init; }

    [Description(NewMessage.TtlHelp)]
    public TimeSpan? Ttl { get; init; }
}

internal sealed record TransactionResult(
    [property: Description("The revision of the changed keys; 0 if there are none.")] ulong Revision,
    IReadOnlyList<Published> Published
);
