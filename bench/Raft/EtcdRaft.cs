using System.Globalization;
using Wetware.Bench.Brokers;
using Wetware.Bench.Start;

namespace Wetware.Bench.Raft;

/// <summary>The core of etcd/raft, in a program that Go builds.</summary>
internal sealed class EtcdRaft(string program)
{
    /// <summary>Builds the Go program. If that fails, prints a note and returns null.</summary>
    public static EtcdRaft? Build(TemporaryFolder folder)
    {
        var home = Directory.CreateDirectory(folder.Take()).FullName;
        foreach (var name in new[] { "go.mod", "main.go" })
        {
            using var source = typeof(EtcdRaft).Assembly.GetManifestResourceStream("Rival/" + name)!;
            using var file = File.Create(Path.Combine(home, name));
            source.CopyTo(file);
        }

        using var go = Servers.IsInstalled("go") ? new Child("go", ["build", "-C", home, "-mod=mod", "-o", "rival"]) : null;
        if (go?.EndedAsync(default).GetAwaiter().GetResult() != 0)
        {
            Console.WriteLine("etcd/raft: skipped, it needs Go 1.23 or later and access to its modules");
            return null;
        }

        return new(Path.Combine(home, "rival"));
    }

    /// <summary>The best time of a command, in nanoseconds.</summary>
    public double Measure(int members, int batch, TimeSpan budget, int runs)
    {
        using var rival = new Child(program, [$"{members}", $"{batch}", $"{budget.TotalSeconds}", $"{runs}"]);
        return double.Parse(rival.LineAsync(default).GetAwaiter().GetResult(), CultureInfo.InvariantCulture);
    }
}
