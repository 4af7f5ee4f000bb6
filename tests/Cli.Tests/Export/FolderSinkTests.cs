using System.Text;
using System.Text.Json.Nodes;
using Wetware.Cli.Export;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Export;

public sealed class FolderSinkTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_export_that_stops_anywhere_has_each_result_once_in_its_files_and_indexes()
    {
        var (prng, all) = (new Prng(Property.Seed()), Enumerable.Range(0, 30).Select(n => $"http://h/{n * 7 % 30}").ToArray());
        for (var isDone = false; !isDone; )
        {
            using var sink = Open("source");
            while ((int)sink.Next < all.Length && !prng.Chance(0.15))
            {
                var url = all[sink.Next];
                sink.Write(sink.Next, Encoding.UTF8.GetBytes(url + "\n"), new ArchivedResponse(url, 0, 200, "", "", default, url.Length));
            }

            isDone = (int)sink.Next == all.Length;
            if (isDone || prng.Chance(0.3))
            {
                sink.Finish();
            }
        }

        Assert.Equal(all, Files("*.gz").SelectMany(file => File.ReadLines(file).Skip(1)));
        Assert.All(Files("*.cdxj"), file => Assert.Equal(File.ReadLines(file).Order(StringComparer.Ordinal), File.ReadLines(file)));
        var entries = Files("*.cdxj").SelectMany(File.ReadLines).Select(line => JsonNode.Parse(line.Split(' ', 3)[2])!).ToArray();
        Assert.Equal(all.Length, entries.Length);
        foreach (var entry in entries)
        {
            var text = File.ReadAllText(Files($"{entry["filename"]}").Single());
            Assert.Equal($"{entry["url"]}", text.Substring(int.Parse($"{entry["offset"]}"), int.Parse($"{entry["length"]}")));
        }
    }

    [Fact]
    public void The_files_of_another_export_are_left_alone()
    {
        using (var sink = Open("one"))
        {
            sink.Finish();
            Assert.Throws<IOException>(() => Open("one"));
        }

        Assert.Throws<CommandException>(() => Open("other"));
        File.WriteAllText(Files("*.checkpoint").Single(), "damaged");
        Assert.Throws<CommandException>(() => Open("one"));
    }

    [Fact]
    public void An_export_does_not_continue_in_another_incarnation()
    {
        foreach (var incarnation in (ulong[])[0, 7, 7])
        {
            using var sink = Open("one", incarnation);
            sink.Finish();
        }

        Assert.Contains("was restored", Assert.Throws<CommandException>(() => Open("one", 8)).Message, StringComparison.Ordinal);
    }

    private FolderSink Open(string source, ulong incarnation = 0) =>
        new(Path.Combine(_folder.FullPath, "crawl"), ResultFormat.Warc, source, 80, _ => "head\n"u8.ToArray(), incarnation);

    private string[] Files(string pattern) => [.. Directory.GetFiles(_folder.FullPath, pattern).Order(StringComparer.Ordinal)];
}
