using System.Reflection;

// Paxtor.Pool refers to this project, so that its assembly is beside every program that has a pool. So this program has
// to find the worker's code by name.
MethodInfo run = Assembly
    .Load("Paxtor.Pool")
    .GetType("Paxtor.Pool.WorkerMain.WorkerProgram", throwOnError: true)!
    .GetMethod("Run", BindingFlags.Public | BindingFlags.Static)!;
return run.CreateDelegate<Func<string[], int>>()(args);
