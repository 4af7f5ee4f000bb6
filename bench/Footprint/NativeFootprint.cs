using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Start;

namespace Wetware.Bench.Footprint;

/// <summary>Publishes the application in the folder QueueApp with Native AOT, and measures its start and its memory.</summary>
internal static class NativeFootprint
{
    private static string Project => Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../Footprint/QueueApp"));

    /// <summary>Returns the path of the program.</summary>
    /// <exception cref="InvalidOperationException">The compiler has warned or failed.</exception>
    public static async Task<string> PublishAsync(string output, CancellationToken stop)
    {
        using var sdk = new Child(
            "dotnet",
            ["publish", Project, "-o", output, "-v", "q", "-nologo", "-warnaserror", "-nodeReuse:false", "-p:NuGetAudit=false"]
        );
        var messages = await sdk.Output.ReadToEndAsync(stop);
        return await sdk.EndedAsync(stop) == 0
            ? Path.Combine(output, OperatingSystem.IsWindows() ? "queue-app.exe" : "queue-app")
            : throw new InvalidOperationException($"the application does not publish without a warning:\n{messages}");
    }

    public static async Task MeasureAsync(string program, TemporaryFolder folder, bool isSmoke, CancellationToken stop)
    {
        var seconds = new double[isSmoke ? 1 : 9];
        for (var i = 0; i < seconds.Length; i++)
        {
            var started = Stopwatch.GetTimestamp();
            using var app = new Child(program, [folder.Take()]);
            await app.LineAsync(stop);
            seconds[i] = Stopwatch.GetElapsedTime(started).TotalSeconds;
        }

        using var single = new Child(program, [folder.Take()]);
        using var first = new Child(program, [folder.Take()]);
        var address = await first.LineAsync(stop);
        using var second = new Child(program, [folder.Take(), address]);
        using var third = new Child(program, [folder.Take(), address]);
        await Task.WhenAll(single.LineAsync(stop), second.LineAsync(stop), third.LineAsync(stop));
        await Task.Delay(TimeSpan.FromSeconds(isSmoke ? 0.5 : 30), stop);

        Console.WriteLine("| cost | queue application, Native AOT |");
        Console.WriteLine("| --- | --- |");
        Row("the program", new FileInfo(program).Length / 1e6, "MB");
        Row("start to first publish, median", seconds.Order().ElementAt(seconds.Length / 2), "s");
        Row("resident memory, idle", single.Usage.ResidentBytes / 1e6, "MB");
        Row("the same, mean of three nodes", new[] { first, second, third }.Average(static app => app.Usage.ResidentBytes / 1e6), "MB");
    }

    private static void Row(string what, double value, string unit) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {what} | {value:0.##} {unit} |"));
}
