using System.Buffers;

namespace Wetware.Protocol.Machines;

/// <summary>The limits of the state machines of applications. They are constants, because all replicas must agree on them.</summary>
public static class MachineLimits
{
    /// <summary>The maximum length of a machine's or timer's name, in UTF-8 bytes.</summary>
    public const int NameBytesMax = 255;

    /// <summary>The maximum bytes of a command or a query. A larger one is refused before it is sent.</summary>
    public const int CommandBytesMax = 1 << 20;

    /// <summary>
    /// The maximum bytes of a reply, which replicas keep for retries. If a reply is larger, the command takes effect but its call fails.
    /// </summary>
    public const int ReplyBytesMax = 256 << 10;

    /// <summary>The maximum bytes of the answer to a query. With a larger one, the query fails.</summary>
    public const int AnswerBytesMax = 4 << 20;

    /// <summary>
    /// The maximum total bytes of the messages that a machine has published, and that have not yet been passed on to their queues. At this
    /// limit, commands are refused.
    /// </summary>
    public const long UnpublishedBytesMax = 64L << 20;

    /// <summary>The maximum number of characters in an idempotency key.</summary>
    public const int IdempotencyKeyCharsMax = IdempotencyRules.KeyCharsMax;

    /// <summary>
    /// The maximum total bytes of idempotency keys with their replies below cluster level 9. At this limit, commands with a new key are
    /// refused until some expire.
    /// </summary>
    public const long IdempotencyBytesMax = 256L << 20;

    /// <summary>
    /// The maximum number of commands applied from one batch, so that the first caller does not wait long for the last command. Further
    /// commands must be sent again.
    /// </summary>
    internal const int BatchCommandsMax = 2_048;

    /// <summary>The most timers that one log entry fires. The others wait for later entries, so that commands can run in between.</summary>
    internal const int TimersPerEntryMax = 1_024;

    /// <summary>The maximum bytes of an encoded request: the largest command with its frame.</summary>
    internal const int RequestBytesMax = CommandBytesMax + 64;

    internal const string NameRule = "the name of a machine has 1 to 255 letters, digits and '-_./', and does not start with 'ww/'";

    private static readonly SearchValues<char> s_nameChars = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./"
    );

    internal static bool IsName(string name) =>
        name.Length is > 0 and <= NameBytesMax
        && !name.StartsWith("ww/", StringComparison.Ordinal)
        && !name.AsSpan().ContainsAnyExcept(s_nameChars);
}
