using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>Prints a queue's message as a line.</summary>
/// <param name="IsJson">Whether the line is a JSON object with all that is known about the message.</param>
/// <param name="IsHex">Whether the payload is printed in hexadecimal, not as it is.</param>
internal readonly record struct MessageText(bool IsJson, bool IsHex)
{
    private static readonly JsonSerializerOptions s_options = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>The bytes in hexadecimal if a JSON string cannot hold them; otherwise null.</summary>
    public static string? HexUnlessText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) ? null : Convert.ToHexStringLower(bytes);

    /// <summary>The line for a message that is consumed.</summary>
    public ReadOnlySpan<byte> Line(Lease lease) =>
        IsJson
            ? Json(lease.Offset, lease.Attempts, state: null, lease.Priority, () => lease.Headers, lease.Payload, letter: null)
            : Content(lease.Payload);

    /// <summary>The line for a message that stays in its queue.</summary>
    public ReadOnlySpan<byte> Line(in ScannedMessage message)
    {
        var headers = message.Headers;
        return IsJson
            ? Json(
                message.Offset,
                message.Attempts,
                message.State.ToString().ToLowerInvariant(),
                message.Priority,
                () => HeaderCodec.Decode(headers),
                message.Payload,
                message.DeadLetter,
                message.Retry
            )
            : Content(message.Payload);
    }

    /// <summary>
    /// Formats a message as JSON. Malformed headers are flagged instead of thrown, so that they do not keep a reader from the following
    /// messages.
    /// </summary>
    private byte[] Json(
        ulong offset,
        uint attempts,
        string? state,
        int priority,
        Func<IReadOnlyDictionary<string, string>> read,
        ReadOnlyMemory<byte> payload,
        DeadLetter? letter,
        PendingRetry? retry = null
    )
    {
        IReadOnlyDictionary<string, string>? headers = null;
        var areMalformed = false;
        try
        {
            headers = read();
        }
        catch (Exception failure) when (failure is WetwareException or DecodeException)
        {
            areMalformed = true;
        }

        return JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                offset,
                attempts,
                state,
                priority = priority == 0 ? null : (int?)priority,
                headers = headers is { Count: > 0 } ? headers : null,
                malformedHeaders = areMalformed ? true : (bool?)null,
                message = Encoding.UTF8.GetString(Content(payload)),
                hex = IsHex ? null : HexUnlessText(payload.Span),
                deadLetter = letter is null
                    ? null
                    : new
                    {
                        queue = letter.Queue,
                        offset = letter.Offset,
                        attempts = letter.Attempts,
                        error = letter.Error,
                        time = letter.Time,
                        stackTrace = letter.StackTrace is [_, ..] stack ? stack : null,
                    },
                retry = retry is null
                    ? null
                    : new
                    {
                        error = retry.Error,
                        time = retry.Time,
                        due = retry.Due,
                        stackTrace = retry.StackTrace,
                    },
            },
            s_options
        );
    }

    private ReadOnlySpan<byte> Content(ReadOnlyMemory<byte> payload) =>
        IsHex ? Encoding.UTF8.GetBytes(Convert.ToHexStringLower(payload.Span)) : payload.Span;
}
