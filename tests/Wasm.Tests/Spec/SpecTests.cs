using System.Runtime.ExceptionServices;

namespace Wetware.Wasm.Tests.Spec;

/// <summary>All assertions of the core test suite, file by file, on both engines. Skipped commands are counted.</summary>
[Long]
public class SpecTests
{
    public static MatrixTheoryData<string, string> Files() =>
        new(["managed", "wasmtime"], SpecArchive.IsPresent ? SpecArchive.Names : ["absent"]);

    [Theory]
    [MemberData(nameof(Files))]
    public void Assertions_of_a_file_hold(string engine, string name)
    {
        _ = SpecArchive.Newer ?? Testing.Conformance.Require(SpecArchive.Relative);
        using var script = new SpecScript(name, Guests.Engine(engine), new CompileOptions { Version3 = SpecArchive.Newer is not null });
        OnGuestThread(script.Run);
        TestContext.Current.TestOutputHelper!.WriteLine($"{engine} {name}: {script.Passed} passed, {script.Skipped} skipped");
        Assert.True(script.Failures.Count == 0, $"{script.Failures.Count} failures\n" + string.Join('\n', script.Failures.Take(10)));
        Assert.True(script.Passed + script.Skipped > 0);
    }

    internal static void OnGuestThread(Action body)
    {
        ExceptionDispatchInfo? failure = null;
        var thread = GuestThread.Create(
            () =>
            {
                try
                {
                    body();
                }
                catch (Exception caught)
                {
                    failure = ExceptionDispatchInfo.Capture(caught);
                }
            },
            StoreOptions.Default
        );
        thread.Start();
        thread.Join();
        failure?.Throw();
    }
}
