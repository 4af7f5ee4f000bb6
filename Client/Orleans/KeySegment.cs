using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Wetware.Orleans;

/// <summary>Encodes names as the parts of a key between slashes. Different names give different segments. This is a stored format.</summary>
internal static class KeySegment
{
    /// <summary>The maximum length of a segment in bytes, so that four segments and the configured prefix fit in a key.</summary>
    private const int LengthMax = 200;

    public static string Of(string name) => Of(Encoding.UTF8.GetBytes(name));

    /// <summary>Two segments: the grain's type and its key.</summary>
    public static string Of(GrainId grain) => $"{Of(grain.Type.AsSpan())}/{Of(grain.Key.AsSpan())}";

    /// <summary>Percent-encodes a name, or hashes a long one.</summary>
    private static string Of(ReadOnlySpan<byte> name)
    {
        if (name.Length <= LengthMax && !name.ContainsAnyExceptInRange((byte)'!', (byte)'~') && !name.ContainsAny("%/"u8))
        {
            return Encoding.ASCII.GetString(name);
        }

        var text = new StringBuilder(name.Length);
        foreach (var one in name)
        {
            if ((char)one is > ' ' and <= '~' and not ('%' or '/'))
            {
                text.Append((char)one);
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"%{one:X2}");
            }
        }

        return text.Length <= LengthMax ? text.ToString() : "%%" + Convert.ToHexString(SHA256.HashData(name));
    }
}
