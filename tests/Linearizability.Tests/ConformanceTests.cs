using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using Wetware.Testing;

namespace Wetware.Linearizability.Tests;

/// <summary>Histories of real systems with known verdicts.</summary>
public sealed class ConformanceTests
{
    private static readonly int[] Linearizable = [2, 5, 7, 18, 25, 31, 38, 45, 48, 49, 51];

    [Fact]
    public void Every_register_history_gets_its_verdict()
    {
        var files = Directory.GetFiles(Conformance.Require("linearizability/jepsen"), "etcd_*.log");
        Assert.Equal(52, files.Length);
        foreach (var file in files)
        {
            var number = int.Parse(Path.GetFileNameWithoutExtension(file)["etcd_".Length..], CultureInfo.InvariantCulture);
            var (expected, result) = (Linearizable.Contains(number), Check(file, "cas-register"));
            Assert.Equal((number, expected ? Verdict.Linearizable : Verdict.NotLinearizable), (number, result.Verdict));
            Assert.InRange(result.Counterexample.Count, expected ? 0 : 1, 10);
        }
    }

    [Theory]
    [InlineData("c10-ok", Verdict.Linearizable)]
    [InlineData("c10-bad", Verdict.NotLinearizable)]
    public void Every_map_history_gets_its_verdict(string name, Verdict verdict) =>
        Assert.Equal(verdict, Check(Conformance.Require($"linearizability/kv/{name}.txt"), "map").Verdict);

    [Fact]
    [Long]
    public void The_histories_of_other_checkers_get_their_verdicts()
    {
        var rows = File.ReadLines(Conformance.Require("histories/verdicts.tsv"))
            .Skip(1)
            .Select(line => line.Split('\t'))
            .ToDictionary(row => row[0]);
        using var archive = new TarReader(
            new GZipStream(File.OpenRead(Conformance.Require("histories/histories.tar.gz")), CompressionMode.Decompress)
        );
        while (archive.GetNextEntry(copyData: true) is { } entry)
        {
            if (rows.Remove(entry.Name.TrimStart('.', '/'), out var row))
            {
                using var text = new StreamReader(entry.DataStream!);
                var model = row[1].Split(' ')[0];
                var result = HistoryFile.ReadWith(text, new() { Initial = model == "multi-register" ? "0" : null }).Check(model);

                // Knossos calls a history without any answer valid.
                var valid = result.Counts.Known == 0 ? Verdict.Undecided : Verdict.Linearizable;
                Assert.Equal((row[0], row[2] == "valid" ? valid : Verdict.NotLinearizable), (row[0], result.Verdict));
            }
        }

        Assert.Empty(rows);
    }

    private static CheckResult Check(string file, string model)
    {
        using var text = File.OpenText(file);
        return HistoryFile.Read(text).Check(model, new() { MinimizeTimeout = TimeSpan.FromMinutes(1) });
    }
}
