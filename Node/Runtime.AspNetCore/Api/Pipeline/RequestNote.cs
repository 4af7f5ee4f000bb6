namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// What an attempt of an idempotent request stores for its retries: the response, or the intent until there is a response. The encoding
/// starts with the response's HTTP status, or with 0 or 1 for an intent.
/// </summary>
/// <param name="Reply">The response; null if there is none yet.</param>
/// <param name="Intent">
/// The ids that the first attempt has chosen and every retry must reuse, such as a command's session and sequence number, a lock ticket, or
/// queues.
/// </param>
internal sealed record RequestNote(Reply? Reply, params ulong[] Intent)
{
    private const int BegunStatus = 1;

    /// <summary>
    /// Whether the command that stored the intent also did the first step of the work, such as deleting the first partition.
    /// </summary>
    public bool IsBegun { get; init; }

    public static RequestNote Decode(ReadOnlySpan<byte> bytes)
    {
        using var input = new BinaryReader(new MemoryStream(bytes.ToArray()));
        var status = input.ReadUInt16();
        if (status <= BegunStatus)
        {
            return new(null, [.. Enumerable.Range(0, bytes.Length / sizeof(ulong)).Select(_ => input.ReadUInt64())])
            {
                IsBegun = status == BegunStatus,
            };
        }

        var revision = input.ReadUInt64();
        return new(new Reply(status, input.ReadString(), input.ReadBytes(bytes.Length)) { Revision = revision });
    }

    public byte[] Encode()
    {
        using var value = new MemoryStream();
        using var output = new BinaryWriter(value);
        output.Write((ushort)(Reply?.Status ?? (IsBegun ? BegunStatus : 0)));
        if (Reply is null)
        {
            Array.ForEach(Intent, output.Write);
        }
        else
        {
            output.Write(Reply.Revision);
            output.Write(Reply.MediaType);
            output.Write(Reply.Body.Span);
        }

        return value.ToArray();
    }
}
