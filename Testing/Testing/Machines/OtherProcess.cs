using System.Reflection;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>
/// Simulates another node's process: a rewritten copy of the state machine's code, with its own static fields, string hashes and clock.
/// </summary>
internal sealed class OtherProcess(MachineRegistration registration, int hashSeed, string[] libraries) : IDisposable
{
    private Sandbox? _sandbox;
    private Func<IReplicatedMachine>? _create;

    /// <summary>
    /// Runs code that creates instances of the state machine in that copy. The instances must not be used after the code has returned.
    /// </summary>
    public T Run<T>(DateTime now, Func<MachineRegistration, VirtualHost, T> use)
    {
        VirtualHost.Current = new(now, seed: 0, hashSeed);
        try
        {
            // Share Wetware's assemblies with the sandbox. Code outside the sandbox calls the machine's instances directly, so both sides
            // must see the same interface types.
            var ours = typeof(OtherProcess).Assembly;
            _sandbox ??= new(
                registration.Create.Method.Module.Assembly,
                libraries,
                [
                    ours,
                    .. ours.GetReferencedAssemblies()
                        .Where(static name => name.Name!.StartsWith("Wetware.", StringComparison.Ordinal))
                        .Select(Assembly.Load),
                ]
            );
            _create ??= (Func<IReplicatedMachine>)new ObjectCopier(_sandbox.Inward, new()).Copy(registration.Create)!;
            using var instances = new Instances();
            var copy = instances.Track(registration with { Create = _create });
            return _sandbox.Contains(copy.Create().GetType().Assembly)
                ? use(copy, VirtualHost.Current)
                : throw new NotSupportedException("its instances come from code that was created outside the registration");
        }
        finally
        {
            VirtualHost.Current = null;
        }
    }

    public void Dispose() => _sandbox?.Dispose();
}
