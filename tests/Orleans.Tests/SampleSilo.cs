using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using Wetware.Fuzz.Processes;
using Wetware.Tooling.Processes;

namespace Wetware.Orleans.Tests;

/// <summary>A process of <c>samples/Silos</c>, which keeps its folder and ports over restarts.</summary>
internal sealed class SampleSilo(SampleSilo? founder) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-silo-");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new($"http://127.0.0.1:{Ports.Take()}"),
    };
    private readonly string _address = $"127.0.0.1:{Ports.Take()}";
    private readonly int _siloPort = Ports.Take();
    private readonly ConcurrentQueue<string?> _log = new();
    private Process? _process;

    public async Task StartAsync()
    {
        string[] arguments =
        [
            Path.Combine(AppContext.BaseDirectory, "silos.dll"),
            $"--urls={_http.BaseAddress}",
            $"--SiloPort={_siloPort}",
            $"--Wetware:DataFolder={_folder}",
            $"--Wetware:Listen:0={_address}",
            "--Logging:LogLevel:Default=Warning",
            .. founder is null ? [] : new[] { $"--Wetware:Join:0={founder._address}" },
        ];
        _process = ChildProcess.Start("dotnet", arguments, Pipes.Output);
        _process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        await GetAsync("ready");
    }

    /// <summary>Waits for an answer, because Orleans needs time to declare a silo dead.</summary>
    public Task<string?> GetAsync(string path) =>
        Eventually.ReturnsAsync(
            () => TrySendAsync(HttpMethod.Get, path),
            static body => body is not null,
            () => string.Join('\n', _log.TakeLast(60))
        );

    /// <summary>Returns null if the outcome is unknown.</summary>
    public async Task<string?> TrySendAsync(HttpMethod method, string path)
    {
        var stop = TestContext.Current.CancellationToken;
        try
        {
            using var request = new HttpRequestMessage(method, path);
            using var response = await _http.SendAsync(request, stop);
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(stop) : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return null;
        }
    }

    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    public void Dispose()
    {
        Kill();
        _http.Dispose();
        _folder.Delete(recursive: true);
    }
}
