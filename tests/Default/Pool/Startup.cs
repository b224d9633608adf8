using System.Runtime.CompilerServices;

namespace Paxtor.Pool.Tests;

internal static class Startup
{
    [ModuleInitializer]
    internal static void Run() => Home.Use();
}
