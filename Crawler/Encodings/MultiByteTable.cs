using Wetware.Core;
using Wetware.Core.HostNames;
using Wetware.Crawler.Tables;

namespace Wetware.Crawler.Encodings;

/// <summary>Decodes Big5 or EUC-JP by the indexes of the Encoding standard. .NET's code pages lack HKSCS and JIS X 0212.</summary>
internal sealed class MultiByteTable
{
    private const int TrailMin = 0x40;

    /// <summary>Maps the leading bytes of a character to a row of texts, which is indexed by the character's last byte.</summary>
    private readonly Dictionary<int, string?[]> _rows = [];

    public MultiByteTable(string name)
    {
        foreach (var row in Table.Rows(name))
        {
            Invariant.Check(row.Length == 1 + 0x100 - TrailMin);
            _rows.Add(
                UnicodeTable.Number(row[0]),
                [.. row.Skip(1).Select(word => word == "-" ? null : Table.Text(["", .. word.Split('+')]))]
            );
        }
    }

    /// <summary>Decodes the bytes into <c>text</c>, and returns the number of characters written.</summary>
    public int Decode(ReadOnlySpan<byte> bytes, Span<char> text)
    {
        var (length, lead) = (0, 0);
        foreach (var next in bytes)
        {
            if (next >= 0x80 && _rows.ContainsKey((lead << 8) | next))
            {
                lead = (lead << 8) | next;
                continue;
            }

            // An ASCII byte at the end of an invalid sequence is kept.
            var found = lead != 0 && next >= TrailMin ? _rows[lead][next - TrailMin] : null;
            Append(text, found ?? (lead != 0 || next >= 0x80 ? "\uFFFD" : ""));
            Append(text, found is null && next < 0x80 ? [(char)next] : []);
            lead = 0;
        }

        Append(text, lead == 0 ? "" : "\uFFFD");
        return length;

        void Append(Span<char> room, ReadOnlySpan<char> part)
        {
            part.CopyTo(room[length..]);
            length += part.Length;
        }
    }
}
