using System.Reflection;
using System.Text;

namespace Wetware.Core.HostNames;

/// <summary>Reads embedded tables of code points. <c>Crawler/Tables/generate.mjs</c> writes and describes them.</summary>
internal static class UnicodeTable
{
    public static IEnumerable<string[]> Rows(string name) => Rows(typeof(UnicodeTable).Assembly, $"Wetware.Core.HostNames.{name}.txt");

    public static IEnumerable<string[]> Rows(Assembly assembly, string resource)
    {
        using var stream = assembly.GetManifestResourceStream(resource);
        Invariant.Check(stream is not null);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return Encoding.ASCII.GetString(bytes).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '));
    }

    public static int Number(string word) => Convert.ToInt32(word, 16);
}
