using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Legacy.Tests;

/// <summary>The README program and the samples of commit 11057b5 work with the present packages.</summary>
public sealed class OldProgramTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-legacy-").FullName;
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));
    private readonly List<Process> _started = [];

    public void Dispose()
    {
        foreach (var process in _started)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _limit.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    [Long]
    public async Task The_readme_program_uses_a_queue_and_finds_itself() => Assert.Equal("hello\nTrue\n", await RunAsync("Embed"));

    [Theory]
    [InlineData("Echo", "say", "a", "b", "a b\n")]
    [InlineData("Calculator", "power", "2", "10", "1024\n")]
    public async Task A_server_answers_its_client(string sample, string verb, string first, string second, string answer)
    {
        var address = await ReadAsync(Start(sample, "serve", "127.0.0.1:0"), "listening on ");
        Assert.Equal(answer, await RunAsync(sample, verb, address, first, second));
    }

    [Fact]
    [Long]
    public async Task The_scheduler_runs_a_task_and_deletes_it()
    {
        var tasks = new Uri(await ReadAsync(Start("Scheduler", "--urls", "http://127.0.0.1:0"), "tasks   "));
        var greet = new Uri(tasks, "tasks/greet");
        var program = await File.ReadAllBytesAsync(
            Path.Combine(Conformance.Root, "tests", "Host.Tests", "Guests", "worker.wasm"),
            _limit.Token
        );
        using var http = new HttpClient();
        using var form = new MultipartFormDataContent
        {
            { new StringContent("greet"), "id" },
            { new StringContent("echo"), "arg" },
            { new StringContent("hello"), "input" },
            { new ByteArrayContent(program), "wasm", "worker.wasm" },
        };
        using var submitted = await http.PostAsync(tasks, form, _limit.Token);
        submitted.EnsureSuccessStatusCode();

        // Poll, because the sample's REST API has no call that waits for a task.
        var runs = await Eventually.ReturnsAsync(
            async () => (await http.GetFromJsonAsync<JsonElement>(greet, _limit.Token)).GetProperty("runs"),
            static found => found.GetArrayLength() > 0
        );

        Assert.Equal("hello", runs[0].GetProperty("output").GetString());
        using var deleted = await http.DeleteAsync(greet, _limit.Token);
        deleted.EnsureSuccessStatusCode();
        using var gone = await http.GetAsync(greet, _limit.Token);
        Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
    }

    private Process Start(string sample, params string[] arguments)
    {
        var folder = Path.Combine(Conformance.Root, "tests", "Released", "11057b5", sample, "bin", "Release", "net11.0");
        var start = ChildProcess.Describe(
            "dotnet",
            [Path.Combine(folder, $"old-{sample.ToLowerInvariant()}.dll"), .. arguments],
            Pipes.Output
        );
        start.WorkingDirectory = _folder;
        start.Environment["TMPDIR"] = _folder;
        start.Environment["XDG_CACHE_HOME"] = _folder;
        _started.Add(ChildProcess.Start(start));
        return _started[^1];
    }

    private async Task<string> RunAsync(string sample, params string[] arguments)
    {
        var process = Start(sample, arguments);
        var output = await process.StandardOutput.ReadToEndAsync(_limit.Token);
        await process.WaitForExitAsync(_limit.Token);
        Assert.Equal(0, process.ExitCode);
        return output.ReplaceLineEndings("\n");
    }

    /// <summary>Returns the rest of the first line that starts with a label.</summary>
    private async Task<string> ReadAsync(Process process, string label)
    {
        while (await process.StandardOutput.ReadLineAsync(_limit.Token) is { } line)
        {
            if (line.StartsWith(label, StringComparison.Ordinal))
            {
                return line[label.Length..];
            }
        }

        throw new InvalidOperationException($"The program ended before it printed '{label}'.");
    }
}
