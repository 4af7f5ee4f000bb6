using System.Text;
using Wetware.Core;
using Wetware.Crawler.Tables;

namespace Wetware.Crawler.Encodings;

/// <summary>Decodes Big5 or EUC-JP by the indexes of the Encoding standard. The base library lacks HKSCS and JIS X 0212.</summary>
internal sealed class MultiByteTable
{
    private const int TrailMin = 0x40;

    /// <summary>For the first bytes of a character, its text by the last byte.</summary>
    private readonly Dictionary<int, string?[]> _rows = [];

    public MultiByteTable(string name)
    {
        foreach (var row in Table.Rows(name))
        {
            Invariant.Check(row.Length == 1 + 0x100 - TrailMin);
            _rows.Add(Table.Number(row[0]), [.. row.Skip(1).Select(word => word == "-" ? null : Table.Text(["", .. word.Split('+')]))]);
        }
    }

    public string Decode(ReadOnlySpan<byte> bytes)
    {
        var (text, lead) = (new StringBuilder(bytes.Length), 0);
        foreach (var next in bytes)
        {
            if (next >= 0x80 && _rows.ContainsKey((lead << 8) | next))
            {
                lead = (lead << 8) | next;
                continue;
            }

            // An ASCII byte at the end of an invalid sequence is kept.
            var found = lead != 0 && next >= TrailMin ? _rows[lead][next - TrailMin] : null;
            text.Append(found ?? (lead != 0 || next >= 0x80 ? "\uFFFD" : "")).Append((char)next, found is null && next < 0x80 ? 1 : 0);
            lead = 0;
        }

        return text.Append(lead == 0 ? "" : "\uFFFD").ToString();
    }
}
