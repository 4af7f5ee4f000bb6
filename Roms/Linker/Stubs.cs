namespace Wetware.Rom.Linker;

/// <summary>
/// The methods of the browser's base library that hang, do nothing, or return an invented value. Each is made to work, or to throw with its
/// name. The patch is in the base library itself, so it also holds for calls from libraries, from .NET and through reflection.
/// </summary>
internal static class Stubs
{
    public static void Patch(BaseLibrary library)
    {
        PatchWaits(library);
        PatchFiles(library);
        PatchEnvironment(library);
        PatchText(library);
        PatchDiagnostics(library);
    }

    private static void PatchWaits(BaseLibrary library)
    {
        library.Replace("System.Threading.Thread::SleepInternal", "Sleep");
        library.Replace("System.Threading.SpinWait::SpinUntil(Func`1,Int32)", "SpinUntil");

        // Each wait for a handle comes here if it has to block.
        library.Refuse(
            "System.Threading.WaitSubsystem/ThreadWaitInfo::RegisterWait",
            "WaitOne, WaitAny or WaitAll on a WaitHandle that is not signalled",
            "it has one thread, so nothing could signal the handle; await a task instead"
        );
        foreach (var method in new[] { "CreateNamedMutex", "OpenNamedMutex" })
        {
            library.Refuse(
                $"System.Threading.WaitSubsystem::{method}",
                "a named Mutex",
                "it would exclude no other program; take a lock of the session, or open a file with FileShare.None"
            );
        }

        library.Refuse(
            "System.GC::WaitForPendingFinalizers",
            "GC.WaitForPendingFinalizers",
            "finalizers run only while the program awaits; await Task.Delay instead"
        );
    }

    private static void PatchFiles(BaseLibrary library)
    {
        const string Open =
            "Open(String,FileMode,FileAccess,FileShare,FileOptions,Int64,UnixFileMode,Int64&,UnixFileMode&,Boolean,Boolean&,Func`4)";
        library.Precede($"Microsoft.Win32.SafeHandles.SafeFileHandle::{Open}", "BeforeOpen", 0, 3);
        foreach (var method in new[] { "Lock", "Unlock" })
        {
            library.Refuse(
                $"System.IO.Strategies.FileStreamHelpers::{method}",
                $"FileStream.{method}",
                "it can lock only a whole file; open the file with FileShare.None"
            );
        }

        library.Precede("System.IO.FileStreamOptions::set_UnixCreateMode", "RequireReadable", 0);
        library.Precede("System.IO.Directory::CreateDirectoryCore", "RequireReadable", 1);
        library.Refuse("System.IO.FileStatus::GetUnixFileMode", "UnixFileMode", "WASI has no permissions of files");
        library.Refuse("System.IO.FileSystem::CreateHardLink", "File.CreateHardLink", "its runtime has no hard links; copy the file");
        foreach (var property in new[] { "DriveType", "DriveFormat", "AvailableFreeSpace", "TotalFreeSpace", "TotalSize" })
        {
            library.Refuse($"System.IO.DriveInfo::get_{property}", $"DriveInfo.{property}", "WASI tells nothing about drives");
        }
    }

    private static void PatchEnvironment(BaseLibrary library)
    {
        foreach (var property in new[] { "MachineName", "UserName", "UserDomainName", "ProcessId" })
        {
            library.Refuse(
                $"System.Environment::get_{property}",
                $"Environment.{property}",
                "WASI does not tell it; pass it as an argument, or use Guid.NewGuid() for a unique name"
            );
        }

        library.Refuse("System.Net.Dns::GetHostName", "Dns.GetHostName", "WASI does not tell it; pass it as an argument");
        library.Replace("System.ConsolePal::OpenStandardInput", "OpenStandardInput");
        foreach (var stream in new[] { "Input", "Output", "Error" })
        {
            library.Replace($"System.Console::get_Is{stream}Redirected", "IsRedirected");
        }
    }

    private static void PatchText(BaseLibrary library)
    {
        const string Normalization = "System.Globalization.Normalization";
        foreach (var method in new[] { "IsNormalized", "Normalize", "GetNormalizedLength" })
        {
            library.Precede($"{Normalization}::{method}", "RequireNormalized", 0, 1);
        }

        library.Precede($"{Normalization}::TryNormalize", "RequireNormalized", 0, 3);
        library.Replace("System.UriHelper::NormalizeAndConcat", "AppendHost");
    }

    private static void PatchDiagnostics(BaseLibrary library)
    {
        library.Replace("System.Diagnostics.DebugProvider::WriteToDebugger", "WriteToSystemLog");
        (string Type, string Member)[] measures =
        [
            ("System.Environment", "get_WorkingSet"),
            ("System.Environment", "get_CpuUsage"),
            ("System.AppDomain", "get_MonitoringTotalProcessorTime"),
            ("System.GC", "GetTotalPauseDuration"),
            ("System.Threading.ThreadPool", "get_CompletedWorkItemCount"),
        ];
        foreach (var (type, member) in measures)
        {
            var what = $"{type.Split('.')[^1]}.{member.Split('_')[^1]}";
            library.Refuse($"{type}::{member}", what, "its runtime does not measure that");
        }

        library.Refuse("System.Diagnostics.Metrics.MeterListener::Start", "MeterListener", "its meters record nothing");
        library.Refuse("System.Diagnostics.Tracing.EventListener::.ctor", "EventListener", "its event sources write nothing");
    }
}
