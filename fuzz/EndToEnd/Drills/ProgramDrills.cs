using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A detached program does not run as it should, and is updated or replaced.</summary>
internal static class ProgramDrills
{
    private const string Name = "service";

    /// <summary>The program lacks the right to publish, so it exits at once after each start.</summary>
    public static async Task CrashingProgramAsync(Drill drill)
    {
        await StartAsync(drill, new(Name) { Arguments = ["beat"] });
        await UpdateAsync(drill, ConditionKind.ProgramCrashLoop, static spec => spec with { Arguments = [] });
    }

    /// <summary>
    /// The program cannot start, because another one has reserved too much of the node's space for programs' private folders.
    /// </summary>
    public static async Task BlockedProgramAsync(Drill drill)
    {
        drill.Options = drill.Options with { Processes = new() { FolderBytesMax = 128 << 10 } };
        await StartAsync(drill, new("other") { FolderBytes = 96 << 10 });
        await drill.Session.Programs.WhenStartedAsync("other");
        await drill.Session.Programs.StartAsync(new(Name) { FolderBytes = 64 << 10 }, await ReadModuleAsync());
        await UpdateAsync(drill, ConditionKind.ProgramBlocked, static spec => spec with { FolderBytes = 0 });
    }

    public static async Task FullFolderAsync(Drill drill)
    {
        await StartAsync(drill, new(Name) { Arguments = ["exceed"], FolderBytes = 64 << 10 });
        await UpdateAsync(drill, ConditionKind.ProgramFolderFull, static spec => spec with { FolderBytes = 32 << 20 });
    }

    /// <summary>A removed program does not keep its name from a new one, but any other process does.</summary>
    public static async Task ReusedNameAsync(Drill drill)
    {
        await drill.StartAsync(3);
        await drill.ReconnectAsync(drill.Leader);
        var (programs, names) = (drill.Session.Programs, drill.Session.Names);
        var module = await ReadModuleAsync();
        var home = drill.PickFollower();
        await programs.StartAsync(new(Name) { Node = home.Peer.ToString() }, module);
        var former = (await programs.WhenStartedAsync(Name)).Instances[0].Process;

        // After a second, the state of the instance is deleted, and the lease of its name has not expired yet.
        home.Host.Kill();
        await programs.RemoveAsync(Name);
        await Task.Delay(1_000);
        Expect.That(await names.GetAsync(Name) == former);
        await programs.StartAsync(new(Name), module);
        await home.RestartAsync();
        await drill.SettleAsync();
        var successor = (await programs.WhenStartedAsync(Name)).Instances[0].Process;
        Expect.That(await names.GetAsync(Name) == successor);

        await programs.RemoveAsync(Name);
        await Task.Delay(2_000);
        await names.PutAsync(Name, new(new(7), 1));
        await Expect.FailsAsync(FailureReason.Conflict, programs.StartAsync(new(Name), module));
        await names.RemoveAsync(Name);
    }

    private static async Task StartAsync(Drill drill, ProgramSpec spec)
    {
        await drill.StartAsync(1);
        await drill.Session.Programs.StartAsync(spec, await ReadModuleAsync());
    }

    private static async Task UpdateAsync(Drill drill, ConditionKind kind, Func<ProgramSpec, ProgramSpec> remedy)
    {
        await drill.Leader.ShowsAsync(kind, seconds: 60);
        await drill.Session.Programs.UpdateAsync(Name, remedy);
        await Task.Delay(20_000);
        Expect.Equal(ProgramState.Running, (await drill.Session.Programs.GetAsync(Name)).Instances[0].State);
        await drill.SettleAsync();

        // Remove the programs, because the final check expects the cluster to become idle.
        foreach (var program in await drill.Session.Programs.ListAsync())
        {
            await drill.Session.Programs.RemoveAsync(program.Spec.Name);
        }
    }

    private static async Task<byte[]> ReadModuleAsync()
    {
        using var module = new MemoryStream();
        await typeof(ProgramDrills).Assembly.GetManifestResourceStream("service.wasm")!.CopyToAsync(module);

        // The simulated disk has no symbolic links. So patch the path of the link that the program creates to be outside its folder, where
        // the call fails at once.
        var bytes = module.ToArray();
        "/none/l"u8.CopyTo(bytes.AsSpan(bytes.AsSpan().IndexOf("/data/l"u8)));
        return bytes;
    }
}
