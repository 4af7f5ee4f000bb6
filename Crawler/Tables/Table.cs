using Wetware.Core.HostNames;

namespace Wetware.Crawler.Tables;

/// <summary>Reads the tables of standards that are embedded in the assembly. <c>generate.mjs</c> writes and describes them.</summary>
internal static class Table
{
    public static IEnumerable<string[]> Rows(string name) =>
        UnicodeTable.Rows(typeof(Table).Assembly, $"Wetware.Crawler.Tables.{name}.txt");

    /// <summary>Converts the code points that follow the first word of a table row to a string.</summary>
    public static string Text(string[] row) => string.Concat(row.Skip(1).Select(word => char.ConvertFromUtf32(UnicodeTable.Number(word))));
}
