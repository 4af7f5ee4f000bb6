using System.Security.Cryptography;
using System.Text;

namespace Wetware.Formats;

/// <summary>Writes the lines in which a fixture lists its items.</summary>
internal static class ItemText
{
    /// <summary>Short ASCII text as it is; other bytes as their length and hash.</summary>
    public static string Show(ReadOnlyMemory<byte> bytes) =>
        bytes.Length <= 80 && !bytes.Span.ContainsAnyExceptInRange((byte)' ', (byte)'~')
            ? $"'{Encoding.ASCII.GetString(bytes.Span)}'"
            : Line($"{bytes.Length}#{Convert.ToHexStringLower(SHA256.HashData(bytes.Span), 0, 8)}");

    public static string Line(FormattableString line) => FormattableString.Invariant(line);

    public static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>The format number in the identity file of a data folder's log.</summary>
    public static int FormatOf(string dataFolder) =>
        BitConverter.ToInt32(File.ReadAllBytes(Path.Combine(dataFolder, "log", "identity")), 12);
}
