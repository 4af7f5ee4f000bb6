using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Generates the type of a captured mock again inside the <see cref="Sandbox"/>, where it must implement the rewritten interfaces. Moq and
/// NSubstitute both get their types from Castle DynamicProxy.
/// </summary>
internal static class ProxyTypes
{
    private const string Castle = "Castle.DynamicProxy";

    /// <summary>Whether the object is a generator. A new one serves better than a copy, which would have the proxies of all tests.</summary>
    public static bool IsGenerator(object one) => one.GetType() is { Name: "ProxyGenerator", Namespace: Castle };

    /// <summary>The counterpart of a generated type. It is the same type, unless that is a proxy of a type which is rewritten.</summary>
    public static Type CounterpartOf(Type proxy, TypeMap types)
    {
        if (
            proxy.GetInterface($"{Castle}.IProxyTargetAccessor") is not { } accessor
            || AssemblyLoadContext.GetLoadContext(accessor.Assembly) is Sandbox
        )
        {
            return proxy;
        }

        var parent = proxy.BaseType!;
        var interfaces = Array.FindAll(proxy.GetInterfaces(), one => one != accessor && !one.IsAssignableFrom(parent));
        if (
            interfaces
                .Append(parent)
                .All(one => types.Of(one) == one || one.Namespace?.Split('.')[0] is "Moq" or "NSubstitute" or "FakeItEasy")
            || proxy.GetField("proxyGenerationOptions", StaticSnapshot.Statics)?.GetValue(null) is not { } options
        )
        {
            return proxy;
        }

        var builder = types.Of(accessor).Assembly.GetType($"{Castle}.DefaultProxyBuilder", throwOnError: true)!;
        object?[] arguments = [types.Of(parent), Array.ConvertAll(interfaces, types.Of), CopyOptions(options, types)];
        var create = builder.GetMethod("CreateClassProxyType")!;
        return (Type)create.Invoke(Activator.CreateInstance(builder), BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
    }

    /// <summary>Only the types of the mixins matter. Their objects belong to the first mock, and lead back to its type.</summary>
    private static object CopyOptions(object options, TypeMap types)
    {
        var type = options.GetType();
        var copy = Activator.CreateInstance(
            types.Of(type),
            new ObjectCopier(types, new()).Copy(type.GetProperty("Hook")!.GetValue(options))
        )!;
        foreach (var mixin in (object[])type.GetMethod("MixinsAsArray")!.Invoke(options, null)!)
        {
            var (add, argument) = mixin is Type function
                ? ("AddDelegateTypeMixin", types.Of(function))
                : ("AddMixinInstance", RuntimeHelpers.GetUninitializedObject(types.Of(mixin.GetType())));
            copy.GetType().GetMethod(add)!.Invoke(copy, [argument]);
        }

        return copy;
    }
}
