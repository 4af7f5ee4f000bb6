using System.Text;
using System.Text.Unicode;
using Wetware.AspNetCore.Requests;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The start of a message or a value, in readable form.</summary>
/// <param name="Text">UTF-8 as text; other data in hexadecimal.</param>
/// <param name="Binary">Whether the text is hexadecimal.</param>
/// <param name="Bytes">The length of the whole message or value in bytes.</param>
internal sealed record Preview(string Text, bool Binary, int Bytes)
{
    public static Preview Of(ReadOnlyMemory<byte> data, int bytesMax = HttpLimits.PreviewBytesMax)
    {
        var isText = Utf8.IsValid(data.Span) && !data.Span.ContainsAnyInRange((byte)0, (byte)8);
        var start = data.Span[..Math.Min(data.Length, isText ? bytesMax : bytesMax / 4)];
        var text = isText ? Encoding.UTF8.GetString(start) : Convert.ToHexStringLower(start);
        return new Preview(start.Length < data.Length ? text.TrimEnd('\uFFFD') + "…" : text, !isText, data.Length);
    }
}
