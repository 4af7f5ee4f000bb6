using System.Text;
using Wetware.Core;

namespace Wetware.Crawler.Tables;

/// <summary>Reads the tables of standards that are embedded in the assembly. <c>generate.mjs</c> writes and describes them.</summary>
internal static class Table
{
    public static IEnumerable<string[]> Rows(string name)
    {
        using var stream = typeof(Table).Assembly.GetManifestResourceStream($"Wetware.Crawler.Tables.{name}.txt");
        Invariant.Check(stream is not null);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return Encoding.ASCII.GetString(bytes).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '));
    }

    public static int Number(string word) => Convert.ToInt32(word, 16);

    /// <summary>The text of the code points after a row's first word.</summary>
    public static string Text(string[] row) => string.Concat(row.Skip(1).Select(word => char.ConvertFromUtf32(Number(word))));
}
