using System.Text;

namespace Wetware.Queue.Applications;

/// <summary>Shortens and encodes the exceptions and rejections of an application's code, for replies and logs.</summary>
internal static class MachineText
{
    /// <summary>The maximum number of characters of a rejection's reason or an exception's text. The rest is cut off.</summary>
    private const int CharsMax = 1_024;

    /// <summary>
    /// Describes an exception in one short line without control characters. Its message can quote a client's text, and goes to logs and
    /// terminals.
    /// </summary>
    public static string Describe(Exception failure) =>
        string.Concat($"{failure.GetType().Name}: {failure.Message}".Take(CharsMax).Select(static one => char.IsControl(one) ? ' ' : one));

    public static byte[] Encode(string reason, int charsMax = CharsMax) =>
        Encoding.UTF8.GetBytes(reason, 0, Math.Min(reason.Length, charsMax));
}
