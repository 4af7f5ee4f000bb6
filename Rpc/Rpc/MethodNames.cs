using System.Collections.Frozen;
using System.Reflection;

namespace Wetware.Rpc;

/// <summary>
/// The names of methods by interface id and ordinal, from the <see cref="RpcInterfaceAttribute"/>s of the loaded assemblies. The attributes
/// are read at the first lookup. They are read again only for an unknown method after another assembly was loaded, so a peer that invents
/// ids causes no work.
/// </summary>
internal static class MethodNames
{
    private static readonly Lock s_gate = new();
    private static FrozenDictionary<ulong, KnownMethod[]> s_known = [];

    // s_loaded starts at 1, and increases whenever an assembly is loaded. s_read is its value when s_known was last built.
    private static int s_loaded = 1;
    private static int s_read;

    static MethodNames() => AppDomain.CurrentDomain.AssemblyLoad += static (_, _) => Interlocked.Increment(ref s_loaded);

    /// <summary>Finds a method; null if no loaded assembly contains it.</summary>
    public static KnownMethod? Find(ulong interfaceId, ushort methodId)
    {
        var methods = Of(interfaceId);
        return methodId < methods.Length ? methods[methodId] : null;
    }

    private static KnownMethod[] Of(ulong interfaceId)
    {
        if (Volatile.Read(ref s_known).TryGetValue(interfaceId, out var methods))
        {
            return methods;
        }

        if (Volatile.Read(ref s_read) == Volatile.Read(ref s_loaded))
        {
            // Another thread may have read the attributes since the check above.
            return Volatile.Read(ref s_known).TryGetValue(interfaceId, out methods) ? methods : [];
        }

        lock (s_gate)
        {
            // The count is taken before the read, so that an assembly loaded meanwhile causes another read. It is published after the
            // names, so that other threads wait for them.
            var loaded = Volatile.Read(ref s_loaded);
            if (s_read != loaded)
            {
                Volatile.Write(ref s_known, Read());
                Volatile.Write(ref s_read, loaded);
            }
        }

        return Volatile.Read(ref s_known).TryGetValue(interfaceId, out methods) ? methods : [];
    }

    private static FrozenDictionary<ulong, KnownMethod[]> Read()
    {
        var found = new Dictionary<ulong, KnownMethod[]>();
        foreach (var assembly in AppDomain.CurrentDomain.GetAssemblies())
        {
            if (assembly.IsDynamic)
            {
                continue;
            }

            var lossy = AttributesOf<LossyStreamAttribute>(assembly);
            foreach (var known in AttributesOf<RpcInterfaceAttribute>(assembly))
            {
                found.TryAdd(
                    known.Id,
                    [
                        .. known.Methods.Select(
                            (method, ordinal) =>
                                new KnownMethod(
                                    known.Name + "/" + method,
                                    known.Streaming.Contains((ushort)ordinal),
                                    lossy.Any(stream => stream.InterfaceId == known.Id && stream.MethodId == ordinal)
                                )
                        ),
                    ]
                );
            }
        }

        return found.ToFrozenDictionary();
    }

    private static T[] AttributesOf<T>(Assembly assembly)
        where T : Attribute
    {
        try
        {
            return [.. assembly.GetCustomAttributes<T>()];
        }
        catch (Exception failure) when (failure is IOException or TypeLoadException or BadImageFormatException)
        {
            // The host has loaded an assembly without the one that defines some other attribute of it. That must not fail a call.
            return [];
        }
    }
}
