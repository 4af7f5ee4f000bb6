using System.Reflection;

namespace Wetware.Architecture.Tests.Code;

/// <summary>
/// Determines the methods that can run in a program that uses the packages: the public ones, and all that they reach. A virtual method can
/// run if its type is used, and the overridden method is called or is not ours.
/// </summary>
internal sealed class Liveness
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private readonly HashSet<MethodBase> _methods = [];
    private readonly HashSet<Type> _types = [];
    private readonly Stack<MethodBase> _open = [];
    private readonly ILookup<string, MethodBase> _byName;
    private readonly List<(Type Type, MethodBase Contract, MethodBase Method)> _implementations = [];

    /// <param name="graph">The code.</param>
    /// <param name="isEntry">Whether a program outside the graph calls an internal method.</param>
    public Liveness(CodeGraph graph, Func<MethodBase, bool> isEntry)
    {
        _byName = graph.Methods.ToLookup(method => method.Name);
        foreach (var type in graph.Types)
        {
            FindImplementations(type);
        }

        foreach (var method in graph.Methods.Where(method => IsSeen(method) || isEntry(method)))
        {
            Mark(method);
        }

        Spread(graph);
    }

    public bool IsLive(MethodBase method) => _methods.Contains(method);

    /// <summary>Whether code outside our assemblies can call a method: because it is public, or is found by an attribute.</summary>
    private static bool IsSeen(MethodBase method) =>
        (method.DeclaringType!.IsVisible && (method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly))
        || method.DeclaringType.IsSubclassOf(typeof(Attribute))
        || method.CustomAttributes.Any(attribute => Layers.Names.Contains(attribute.AttributeType.Assembly.GetName().Name));

    private void Spread(CodeGraph graph)
    {
        do
        {
            while (_open.TryPop(out var method))
            {
                foreach (var used in graph.UsesOf(method))
                {
                    Mark(used);
                }

                // A string literal may name a method for reflection, so that method counts as used. Emitted IL finds its helpers like this.
                foreach (var named in graph.StringsOf(method).SelectMany(name => _byName[name]))
                {
                    Mark(named);
                }
            }

            foreach (var (type, contract, method) in _implementations)
            {
                if (_types.Contains(type) && (_methods.Contains(contract) || !graph.Assemblies.Contains(contract.Module.Assembly)))
                {
                    Mark(method);
                }
            }
        } while (_open.Count > 0);
    }

    private void Mark(MemberInfo member)
    {
        var type = member as Type ?? member.DeclaringType;
        if (type is not null && _types.Add(type) && type.TypeInitializer is { } initializer)
        {
            Mark(initializer);
        }

        if (member is MethodBase method && _methods.Add(method))
        {
            _open.Push(method);
        }
    }

    private void FindImplementations(Type type)
    {
        foreach (var method in type.GetMethods(Declared).Where(method => method.IsVirtual))
        {
            if (method.GetBaseDefinition() is var contract && contract != method)
            {
                _implementations.Add((type, Open(contract), method));
            }
        }

        if (type.IsInterface)
        {
            return;
        }

        foreach (var map in type.GetInterfaces().Select(type.GetInterfaceMap))
        {
            foreach (var (contract, method) in map.InterfaceMethods.Zip(map.TargetMethods))
            {
                if (method is not null)
                {
                    _implementations.Add((type, Open(contract), Open(method)));
                }
            }
        }
    }

    private static MethodBase Open(MethodBase method) => (MethodBase)method.Module.ResolveMember(method.MetadataToken)!;
}
