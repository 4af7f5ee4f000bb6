using Mono.Cecil;
using Wetware.Linearizability.Races;

namespace Wetware.Linearizability.Weaving;

/// <summary>Says which calls run code that cannot be rewritten: that of the file system, of a native library, or generated code.</summary>
internal static class ExternalCalls
{
    /// <summary>Whether the call reaches the file system or another process, or wraps a native function.</summary>
    public static bool LeavesProcess(MethodReference callee) =>
        (callee.DeclaringType.Namespace, callee.DeclaringType.Name, callee.Name)
            is
                ("System.IO", "File" or "Directory" or "RandomAccess" or "FileInfo" or "DirectoryInfo" or "FileSystemInfo", _)
                or
                ("System.IO", "FileStream" or "FileSystemWatcher", ".ctor")
                or
                ("System.Diagnostics", "Process", "Start")
                or
                ("System.Runtime.InteropServices", "Marshal", "GetDelegateForFunctionPointer")
        || callee
            is { Name: ".ctor", DeclaringType.Name: "StreamReader" or "StreamWriter", Parameters: [{ ParameterType.Name: "String" }, ..] };

    public static bool GeneratesCode(MemberReference member) =>
        (member.DeclaringType.Namespace, member.Name)
            is
                ("System.Linq.Expressions", "Compile")
                or
                ("System.Reflection.Emit", "CreateDelegate" or "CreateType" or "CreateTypeInfo")
        || member is { Name: ".ctor", DeclaringType.FullName: "System.Reflection.Emit.DynamicMethod" };

    /// <summary>Whether the call creates a regular expression with options, which might include <c>RegexOptions.Compiled</c>.</summary>
    public static bool MayCompileRegex(MethodReference callee) =>
        callee is { Name: ".ctor", DeclaringType.FullName: "System.Text.RegularExpressions.Regex", Parameters.Count: > 1 };

    /// <summary>The name of the native library if the method is a P/Invoke import; otherwise null.</summary>
    public static string? LibraryOf(MethodReference callee, HookTable hooks)
    {
        if (callee is { HasThis: true } or GenericInstanceMethod || callee.DeclaringType is TypeSpecification)
        {
            return null;
        }

        try
        {
            var isBase = callee.DeclaringType.Scope is AssemblyNameReference scope && hooks.IsBaseLibrary(scope);
            return isBase ? null : callee.Resolve()?.PInvokeInfo?.Module.Name;
        }
        catch (Exception failure) when (failure is IOException or AssemblyResolutionException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether a call reads or writes the file in its first argument non-atomically, so that another thread could find the file locked or
    /// half written. Moving, deleting and opening a file do not count, because they are atomic in a real system too.
    /// </summary>
    public static Use UseOfFile(MethodReference callee) =>
        callee is not { DeclaringType.FullName: "System.IO.File", Parameters: [{ ParameterType.Name: "String" }, ..] } ? Use.None
        : MemberNames.Has(["WriteAll", "AppendAll"], callee.Name) ? Use.Write
        : MemberNames.Has(["Read", "Copy", "OpenRead", "OpenText"], callee.Name) ? Use.Read
        : Use.None;

    /// <summary>
    /// The name in F# of a call that uses the real thread pool or real timers, because FSharp.Core is not rewritten; null for any other call.
    /// </summary>
    public static string? NameInFSharp(MethodReference callee) =>
        (HookTable.NamespaceOf(callee.DeclaringType), callee.DeclaringType.Name, callee.Name) switch
        {
            ("Microsoft.FSharp.Control", "FSharpMailboxProcessor`1", _) => "MailboxProcessor",
            (
                "Microsoft.FSharp.Control",
                "FSharpAsync",
                "Sleep"
                    or "Start"
                    or "StartAsTask"
                    or "StartChild"
                    or "StartChildAsTask"
                    or "RunSynchronously"
                    or "Parallel"
                    or "Sequential"
                    or "Choice"
                    or "SwitchToThreadPool"
                    or "SwitchToNewThread"
                    or "AwaitWaitHandle"
                    or "AwaitIAsyncResult"
            ) => $"Async.{callee.Name}",
            ("Microsoft.FSharp.Collections", "Parallel", _) => "Array.Parallel",
            _ => null,
        };
}
