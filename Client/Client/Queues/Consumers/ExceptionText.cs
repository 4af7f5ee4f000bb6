using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Describes an exception with its causes, within the bytes that a queue stores of a failure.</summary>
internal static class ExceptionText
{
    /// <summary>The most exceptions that are described. Of a longer chain, those before the innermost are left out.</summary>
    private const int CausesMax = 5;

    /// <summary>The most frames of each exception.</summary>
    private const int FramesMax = 8;

    /// <summary>The type and message of the exception and of each cause, such as "A: see the inner exception ---> B: refused".</summary>
    public static string Summary(Exception failure) =>
        Join(" ---> ", [.. Causes(failure).Select(static one => $"{one.GetType().Name}: {MessageOf(one)}")], QueueLimits.ErrorBytesMax);

    /// <summary>
    /// The full type and the top frames of the exception and of each cause. It has no messages, which often name an order or a customer. So
    /// the failures at one line have the same text, which the cluster stores once.
    /// </summary>
    public static string Stack(Exception failure) =>
        Join(
            "\n---> ",
            [.. Causes(failure).Select(static one => string.Join("\n  ", [one.GetType().ToString(), .. Frames(one)]))],
            QueueLimits.StackBytesMax
        );

    /// <summary>The message of an application's exception, whose getter may throw.</summary>
    public static string MessageOf(Exception failure) => Read(() => failure.Message ?? "") ?? "(its message cannot be read)";

    /// <summary>Returns the exception if a logger can print it, and otherwise one that describes it.</summary>
    public static Exception? Printable(Exception? failure)
    {
        if (
            failure is null
            || Read(() => failure + string.Concat(Causes(failure).Select(static one => one.Message + one.StackTrace))) is not null
        )
        {
            return failure;
        }

        return new InvalidOperationException($"{Summary(failure)}\n{Stack(failure)}");
    }

    /// <summary>Truncates a text between characters, and replaces unpaired surrogates, which UTF-8 cannot encode.</summary>
    public static string Shorten(string text, int bytesMax)
    {
        Span<byte> bytes = stackalloc byte[bytesMax];
        System.Text.Unicode.Utf8.FromUtf16(text, bytes, out _, out var written);
        return Encoding.UTF8.GetString(bytes[..written]);
    }

    /// <summary>Runs the code of an exception that makes a text; null if that code throws.</summary>
    private static string? Read(Func<string?> text)
    {
        try
        {
            return text();
        }
        catch (Exception)
        {
            return null;
        }
    }

    private static List<Exception> Causes(Exception failure)
    {
        const int VisitedMax = 64;
        List<Exception> found = [];

        // This follows the first exception of an AggregateException. The others are no causes of that one, and its message has theirs.
        for (var next = failure; next is not null && found.Count < VisitedMax; next = next.InnerException)
        {
            found.Add(next);
        }

        return found.Count <= CausesMax ? found : [.. found[..(CausesMax - 1)], found[^1]];
    }

    /// <summary>
    /// The first frames, and then the first ones outside .NET and this library. A failed HTTP call has a dozen frames of System.Net above
    /// the handler's line.
    /// </summary>
    private static IEnumerable<string> Frames(Exception failure)
    {
        const int FirstFrames = 2;
        var all = (Read(() => failure.StackTrace) ?? "").Split(
            '\n',
            StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
        );
        string[] foreign = ["at System.", "at Microsoft.", "at Wetware.Client.", "--- "];
        var own = all.Skip(FirstFrames).Where(line => !Array.Exists(foreign, start => line.StartsWith(start, StringComparison.Ordinal)));
        return all.Take(FirstFrames).Concat(own).Take(FramesMax);
    }

    /// <summary>Gives each part an equal share of the bytes, and passes on what short parts leave. So no long text hides the root cause.</summary>
    private static string Join(string separator, string[] parts, int bytesMax)
    {
        var room = bytesMax - (separator.Length * (parts.Length - 1));
        var left = parts.Length;
        foreach (var i in Enumerable.Range(0, parts.Length).OrderBy(i => Encoding.UTF8.GetByteCount(parts[i])))
        {
            parts[i] = Shorten(parts[i], room / left--);
            room -= Encoding.UTF8.GetByteCount(parts[i]);
        }

        return string.Join(separator, parts);
    }
}
